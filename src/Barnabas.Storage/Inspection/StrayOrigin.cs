namespace Barnabas.Storage;

/// <summary>Whose records a <c>-stray</c> folder has, compared with the current topic of the same name.</summary>
public enum StrayOrigin
{
    /// <summary>This topic's: its topic id is a damaged copy of the current one.</summary>
    DamagedId,

    /// <summary>Its topic id is missing or unreadable.</summary>
    Unknown,

    SameTopic,

    OtherTopic,
}
