namespace Barnabas.Coordination;

/// <summary>What a member does with a task.</summary>
internal enum TaskRole
{
    /// <summary>It processes the records.</summary>
    Active,

    /// <summary>It keeps a copy of the state, to take over quickly.</summary>
    Standby,

    /// <summary>It restores the state before the task moves to it.</summary>
    Warmup,
}
