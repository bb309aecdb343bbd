using System.Collections.Immutable;
using System.Security.Cryptography;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Finds delegation tokens by their HMAC, which it computes once for each. Thread-safe.</summary>
internal sealed class TokenIndex(Func<string, byte[]> hmacOf)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _idsByDigest = [];
    private readonly HashSet<string> _ids = [];
    private ImmutableSortedDictionary<string, DelegationTokenRecord>? _indexed;

    /// <param name="tokens">The present tokens by id.</param>
    public DelegationTokenRecord? Find(ImmutableSortedDictionary<string, DelegationTokenRecord> tokens, byte[] hmac)
    {
        string digest = DigestOf(hmac);
        lock (_lock)
        {
            if (!_idsByDigest.ContainsKey(digest) && tokens != _indexed)
            {
                Update(tokens);
            }

            return _idsByDigest.TryGetValue(digest, out string? id) ? tokens.GetValueOrDefault(id) : null;
        }
    }

    /// <summary>The time of a lookup must not reveal a part of an HMAC.</summary>
    private static string DigestOf(byte[] hmac) => Convert.ToBase64String(SHA256.HashData(hmac));

    private void Update(ImmutableSortedDictionary<string, DelegationTokenRecord> tokens)
    {
        if (_ids.Count > 2 * tokens.Count)
        {
            // Most entries belong to tokens that have been removed.
            _ids.Clear();
            _idsByDigest.Clear();
        }

        foreach (string id in tokens.Keys)
        {
            if (_ids.Add(id))
            {
                _idsByDigest[DigestOf(hmacOf(id))] = id;
            }
        }

        _indexed = tokens;
    }
}
