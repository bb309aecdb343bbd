namespace Barnabas.Coordination;

/// <summary>How far the acknowledgement of an acquired range has come.</summary>
internal enum OutcomeStage : byte
{
    None,

    /// <summary>It will be part of the next write.</summary>
    Waiting,

    /// <summary>It is part of the write in flight.</summary>
    Writing,
}
