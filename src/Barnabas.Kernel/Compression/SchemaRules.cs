using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>What a topic requires of the schemas of its records.</summary>
/// <param name="Key">Null if keys are not checked.</param>
/// <param name="Value">Null if values are not checked.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SchemaRules(SchemaRules.Part? Key, SchemaRules.Part? Value)
{
    /// <summary>Under which subject a schema must be registered.</summary>
    public enum Strategy
    {
        /// <summary>The topic's name, and "-key" or "-value".</summary>
        TopicName,

        /// <summary>The full name of the record's type.</summary>
        RecordName,

        /// <summary>The topic's name, a hyphen, and the full name of the record's type.</summary>
        TopicRecordName,
    }

    public bool ChecksBodies => Key?.ChecksBody == true || Value?.ChecksBody == true;

    /// <param name="ChecksBody">The data must also fit the schema.</param>
    public sealed record Part(Strategy Subject, bool ChecksBody);
}
