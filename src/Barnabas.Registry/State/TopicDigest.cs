using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Barnabas.Kernel;

namespace Barnabas.Registry;

/// <summary>
/// A checksum of the last value of each key, and whether the last writer had the same. It compares bytes as compaction
/// does, so at the end of the topic only lost records make a difference. Records without a key type are left out.
/// </summary>
internal sealed class TopicDigest
{
    /// <summary>By the hash of the key, which takes less memory than the key.</summary>
    private readonly Dictionary<UInt128, (ulong Term, long Offset)> _terms = [];

    /// <summary>The offset of each key's last tombstone, until <see cref="ForgetTombstones"/>.</summary>
    private Dictionary<UInt128, long>? _tombstones = [];
    private ulong _sum;
    private bool _differs;
    private bool _isConfirmed;

    /// <summary>The offset after the last marker and the stray records that directly follow it.</summary>
    private long _comparableEnd = -1;

    public void Add(RegistryRecord record, long offset)
    {
        if (record.Key.AsSpan().IndexOf("keytype"u8) < 0)
        {
            _comparableEnd += offset == _comparableEnd ? 1 : 0;
            return;
        }

        UInt128 key = HashOf(record.Key);
        _terms.Remove(key, out (ulong Term, long Offset) former);
        ulong term = TermOf(record);
        _sum = unchecked(_sum - former.Term + term);
        if (record.Value is not null)
        {
            _terms[key] = (term, offset);
        }
        else if (_tombstones is not null)
        {
            _tombstones[key] = offset;
        }
    }

    /// <summary>What the checksum would be after these records.</summary>
    public string After(IEnumerable<RegistryRecord> records) => records.Reverse()
        .Select(static record => (Key: HashOf(record.Key), Term: TermOf(record)))
        .DistinctBy(static last => last.Key)
        .Aggregate(_sum, (sum, last) => unchecked(sum - _terms.GetValueOrDefault(last.Key).Term + last.Term))
        .ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>Notes whether the writer of the record at this offset had other records before it.</summary>
    public void Mark(long offset, bool differs) =>
        (_differs, _isConfirmed, _comparableEnd) = (differs, _isConfirmed && differs, offset + 1);

    /// <summary>
    /// Compaction may have removed an earlier record for one that follows the marker, so a difference that is first
    /// seen then proves nothing.
    /// </summary>
    public bool Differs(long end) => _differs && (_isConfirmed || IsComparable(end));

    /// <summary>False if another program has written since the last marker, or there is none.</summary>
    public bool IsComparable(long end) => end == _comparableEnd;

    /// <summary>True if the other has an older record of one of these keys, or none.</summary>
    public bool HasValueMissingIn(TopicDigest other) => _terms.Any(own => other.OffsetOf(own.Key) < own.Value.Offset);

    /// <summary>Only a copy that is not yet published needs them.</summary>
    public void ForgetTombstones() => _tombstones = null;

    /// <summary>From now on only <see cref="Mark"/> ends the difference.</summary>
    public void Confirm() => _isConfirmed = true;

    private static ulong TermOf(RegistryRecord record)
    {
        if (record.Value is null)
        {
            return 0;
        }

        // Mixed, so that the sum also changes if two keys exchange their values.
        ulong term = ((ulong)Crc32C.Compute(record.Key) << 32) | Crc32C.Compute(record.Value);
        term = unchecked((term ^ (term >> 31)) * 0x9E37_79B9_7F4A_7C15);
        return term ^ (term >> 29);
    }

    private static UInt128 HashOf(byte[] key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }

    private long OffsetOf(UInt128 key) => _terms.TryGetValue(key, out (ulong Term, long Offset) found)
        ? found.Offset
        : _tombstones?.GetValueOrDefault(key, -1) ?? -1;
}
