using System.Buffers.Binary;

using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Why a connection is refused or closed.</summary>
/// <param name="Kind">One of a few constants, such as the key of the limit. The log is limited for each kind.</param>
/// <param name="Reason">For the operator; names the limit. Contains no text that the peer has sent.</param>
internal sealed record Refusal(string Kind, string Reason)
{
    /// <summary>The first bytes of a TLS handshake: its record type and major version.</summary>
    private const int TlsHandshake = 0x1603;

    /// <summary>A limit on connections has been reached.</summary>
    public static Refusal OfLimit(string key, long value) => new(key, $"{key} ({value}) is reached");

    public static Refusal OfAddressQuota() => new(
        "connection_creation_rate", "the address has exceeded its quota connection_creation_rate");

    public static Refusal OfRequestMemory(long bytesMax) => new(
        "memory",
        $"the memory for requests that have arrived in part ({bytesMax} bytes for all connections) is used up");

    /// <summary>A frame announces a length that no request may have.</summary>
    public static Refusal OfLength(int length, int bytesMax) => length switch
    {
        _ when length >> 16 == TlsHandshake => new(
            "TLS",
            "the peer seems to use TLS, but the listener is plaintext; check its port and its security.protocol"),
        _ when length > bytesMax => new(
            "socket.request.max.bytes",
            $"a request of {length} bytes is larger than socket.request.max.bytes ({bytesMax})"),
        _ => new("length", $"a request cannot have a length of {length} bytes"),
    };

    /// <param name="frame">Has at least the API key and the version.</param>
    public static Refusal OfHeader(ReadOnlySpan<byte> frame)
    {
        short key = BinaryPrimitives.ReadInt16BigEndian(frame);
        short version = BinaryPrimitives.ReadInt16BigEndian(frame[sizeof(short)..]);
        string api = ApiKeys.Find(key)?.Name ?? $"API key {key}";
        return new("header", $"the listener does not serve {api} version {version}, or the header is malformed");
    }

    public static Refusal OfBody(ApiKeyFacts api, short version)
    {
        int? partitionsMax = api.Key switch
        {
            ApiKey.Produce => ProduceRequestReader.PartitionsMax,
            ApiKey.Fetch => FetchRequestReader.PartitionsMax,
            ApiKey.OffsetCommit => OffsetCommitRequestReader.PartitionsMax,
            _ => null,
        };
        string limit = partitionsMax is null ? "" : $" or names more than {partitionsMax} partitions";
        return new("body", $"a request of {api.Name} version {version} is malformed{limit}");
    }
}
