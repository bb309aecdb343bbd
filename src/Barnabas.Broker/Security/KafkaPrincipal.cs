using System.Buffers.Binary;

using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The identity on whose behalf a request is made. Equality compares only type and name.</summary>
internal sealed record KafkaPrincipal(string Type, string Name)
{
    public const string UserType = "User";

    /// <summary>The principal of a connection without authentication.</summary>
    public static KafkaPrincipal Anonymous { get; } = User("ANONYMOUS");

    /// <summary>The names of the user's groups, from the claims of an OAuth token.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>True if the client has shown a delegation token of this user, not the user's own credentials.</summary>
    public bool IsTokenAuthenticated { get; init; }

    public static KafkaPrincipal User(string name) => new(UserType, name);

    /// <summary>Reads <c>Type:Name</c>; null if there is no colon.</summary>
    public static KafkaPrincipal? Parse(string text) =>
        text.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon
            ? new KafkaPrincipal(text[..colon], text[(colon + 1)..])
            : null;

    /// <summary>Reads what <see cref="Serialize"/> has written; null if the bytes have another format.</summary>
    public static KafkaPrincipal? Deserialize(ReadOnlyMemory<byte> bytes) =>
        bytes.Length > sizeof(short)
        && BinaryPrimitives.ReadInt16BigEndian(bytes.Span) == 0
        && MessageBytes.TryRead(bytes[sizeof(short)..], 0, out DefaultPrincipalData? data)
            ? new KafkaPrincipal(data.Type, data.Name)
            {
                Groups = data.Groups,
                IsTokenAuthenticated = data.TokenAuthenticated,
            }
            : null;

    /// <summary>The format of Apache Kafka's default principal builder: a version and then the message.</summary>
    public byte[] Serialize()
    {
        DefaultPrincipalData data = new()
        {
            Type = Type,
            Name = Name,
            TokenAuthenticated = IsTokenAuthenticated,
            Groups = [.. Groups],
        };
        return [0, 0, .. data.ToBytes(0)];
    }

    public bool Equals(KafkaPrincipal? other) => other is not null && Type == other.Type && Name == other.Name;

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Name);

    public override string ToString() => $"{Type}:{Name}";
}
