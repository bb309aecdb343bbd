namespace Barnabas.Coordination;

/// <summary>The type of a group. Clients see these names in lower case.</summary>
public enum GroupKind
{
    /// <summary>The members join in generations, and one of them computes the assignment.</summary>
    Classic,

    /// <summary>KIP-848.</summary>
    Consumer,

    /// <summary>KIP-932.</summary>
    Share,

    /// <summary>KIP-1071.</summary>
    Streams,
}
