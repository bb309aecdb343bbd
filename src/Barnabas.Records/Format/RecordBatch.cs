using System.Buffers.Binary;
using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>
/// A view of a batch. A message of magic 0 or 1 (if it is compressed, a whole message set) has the same members; those
/// that its format lacks are "none": producer, leader epoch, record count. Members that do not read the records need
/// the header only.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct RecordBatch
{
    /// <summary>The size of the offset and length fields, which the length does not include.</summary>
    public const int LogOverhead = 12;

    /// <summary>The number of bytes needed to determine size and magic.</summary>
    public const int ProbeSize = RecordBatchLayout.Magic + 1;

    /// <summary>The size of the header of a batch of magic 2.</summary>
    public const int HeaderSize = RecordBatchLayout.Records;

    /// <summary>The newest format, and the only one that producers may send.</summary>
    public const byte CurrentMagic = 2;

    /// <summary>Kafka's "no timestamp".</summary>
    public const long NoTimestamp = -1;

    /// <summary>Kafka's "no sequence number".</summary>
    public const int NoSequence = -1;

    private readonly ReadOnlySpan<byte> _bytes;

    /// <summary>
    /// Creates a view of <paramref name="bytes"/>, which must start with a batch that <see cref="Probe"/> has accepted
    /// and contain at least its header.
    /// </summary>
    public RecordBatch(ReadOnlySpan<byte> bytes)
    {
        Invariant.That(bytes.Length >= MinimumSize(bytes[RecordBatchLayout.Magic]));
        _bytes = bytes;
    }

    /// <summary>The whole batch, or those of its bytes that the view was created with.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.Length > Size ? _bytes[..Size] : _bytes;

    /// <summary>The size of the whole batch in bytes, according to its length field.</summary>
    public int Size => LogOverhead + Int32(RecordBatchLayout.Length);

    public byte Magic => _bytes[RecordBatchLayout.Magic];

    public bool IsLegacy => Magic < CurrentMagic;

    /// <summary>
    /// The first offset. A compressed message set of magic 0 or 1 does not have it in its header: then it is
    /// <see cref="LastOffset"/>, and <see cref="HasBaseOffset"/> is false.
    /// </summary>
    public Offset BaseOffset => new(Int64(RecordBatchLayout.BaseOffset));

    public bool HasBaseOffset => !IsLegacy || Compression == CompressionType.None;

    public Offset LastOffset => IsLegacy ? BaseOffset : BaseOffset + LastOffsetDelta;

    /// <summary>The offset after the last one.</summary>
    public Offset NextOffset => LastOffset + 1;

    /// <summary>
    /// Whether the batch may follow where <paramref name="expected"/> is the next offset. Checked because the checksum
    /// of magic 2 does not cover offsets.
    /// </summary>
    public bool MayFollow(Offset expected) =>
        LastOffsetDelta >= 0 && LastOffset >= expected && (!HasBaseOffset || BaseOffset >= expected);

    public int LastOffsetDelta => IsLegacy ? 0 : Int32(RecordBatchLayout.LastOffsetDelta);

    public LeaderEpoch PartitionLeaderEpoch =>
        IsLegacy ? LeaderEpoch.None : new LeaderEpoch(Int32(RecordBatchLayout.PartitionLeaderEpoch));

    /// <summary>The stored checksum: the CRC-32C of everything after it, or CRC-32 for magic 0 and 1.</summary>
    public uint Crc => BinaryPrimitives.ReadUInt32BigEndian(
        _bytes[(IsLegacy ? RecordBatchLayout.LegacyCrc : RecordBatchLayout.Crc)..]);

    public short Attributes => IsLegacy
        ? _bytes[RecordBatchLayout.LegacyAttributes]
        : BinaryPrimitives.ReadInt16BigEndian(_bytes[RecordBatchLayout.Attributes..]);

    /// <summary>The value of the three bits; 5 to 7 are not defined.</summary>
    public CompressionType Compression => (CompressionType)(Attributes & RecordBatchLayout.CompressionMask);

    /// <summary>Magic 0 has no timestamps: the type is create time and the timestamps are -1.</summary>
    public TimestampType TimestampType =>
        Magic > 0 && (Attributes & RecordBatchLayout.LogAppendTimeFlag) != 0
            ? TimestampType.LogAppendTime
            : TimestampType.CreateTime;

    public bool IsTransactional => HasFlag(RecordBatchLayout.TransactionalFlag);

    /// <summary>The records are markers for brokers and clients, not data (<see cref="ControlRecordType"/>).</summary>
    public bool IsControl => HasFlag(RecordBatchLayout.ControlFlag);

    /// <summary>The log cleaner has set the time from which tombstones and markers may be removed (KIP-534).</summary>
    public bool HasDeleteHorizon => HasFlag(RecordBatchLayout.DeleteHorizonFlag);

    /// <summary>
    /// The time from which tombstones may be removed, or null. Stored in place of the base timestamp.
    /// </summary>
    public long? DeleteHorizonMs => HasDeleteHorizon ? Int64(RecordBatchLayout.BaseTimestamp) : null;

    /// <summary>The timestamp to which the deltas of the records are relative.</summary>
    public long BaseTimestamp => IsLegacy ? MaxTimestamp : Int64(RecordBatchLayout.BaseTimestamp);

    public long MaxTimestamp => Magic switch
    {
        0 => NoTimestamp,
        1 => Int64(RecordBatchLayout.LegacyTimestamp),
        _ => Int64(RecordBatchLayout.MaxTimestamp),
    };

    public ProducerIdAndEpoch Producer => IsLegacy
        ? ProducerIdAndEpoch.None
        : new ProducerIdAndEpoch(
            Int64(RecordBatchLayout.ProducerId),
            BinaryPrimitives.ReadInt16BigEndian(_bytes[RecordBatchLayout.ProducerEpoch..]));

    public bool HasProducerId => Producer.ProducerId > -1;

    public int BaseSequence => IsLegacy ? NoSequence : Int32(RecordBatchLayout.BaseSequence);

    public int LastSequence =>
        BaseSequence == NoSequence ? NoSequence : AddToSequence(BaseSequence, LastOffsetDelta);

    /// <summary>The count according to the header; -1 for magic 0 and 1, which have none.</summary>
    public int RecordCount => IsLegacy ? -1 : Int32(RecordBatchLayout.RecordCount);

    /// <summary>The records of a batch of magic 2, compressed if <see cref="Compression"/> says so.</summary>
    internal ReadOnlySpan<byte> RecordBytes => _bytes[HeaderSize..Size];

    /// <summary>Adds to a sequence number. After 2^31 - 1 follows 0.</summary>
    public static int AddToSequence(int sequence, int increment) =>
        (int)(((long)sequence + increment) & int.MaxValue);

    /// <summary>
    /// Examines the start of <paramref name="buffer"/> for a batch. The size is 0 unless the length is present and
    /// valid.
    /// </summary>
    public static BatchFrame Probe(ReadOnlySpan<byte> buffer, out int size)
    {
        size = 0;
        if (buffer.Length < LogOverhead)
        {
            return BatchFrame.Partial;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(buffer[RecordBatchLayout.Length..]);
        if (length is < RecordBatchLayout.LegacyMinimumV0 or > int.MaxValue - LogOverhead)
        {
            return BatchFrame.BadLength;
        }

        if (buffer.Length < ProbeSize)
        {
            return BatchFrame.Partial;
        }

        byte magic = buffer[RecordBatchLayout.Magic];
        if (magic > CurrentMagic)
        {
            return BatchFrame.BadMagic;
        }

        if (LogOverhead + length < MinimumSize(magic))
        {
            return BatchFrame.BadLength;
        }

        size = LogOverhead + length;
        return buffer.Length < size ? BatchFrame.Partial : BatchFrame.Whole;
    }

    /// <summary>Bytes of the smallest batch of a magic.</summary>
    public static int MinimumSize(byte magic) => magic switch
    {
        0 => LogOverhead + RecordBatchLayout.LegacyMinimumV0,
        1 => LogOverhead + RecordBatchLayout.LegacyMinimumV1,
        _ => HeaderSize,
    };

    /// <summary>Whether the stored checksum is correct. Needs the whole batch.</summary>
    public bool IsCrcValid() => _bytes.Length >= Size && Crc == ComputeCrc();

    /// <summary>Computes the checksum. Needs the whole batch.</summary>
    public uint ComputeCrc() => IsLegacy
        ? Crc32.Compute(_bytes[RecordBatchLayout.Magic..Size])
        : Crc32C.Compute(_bytes[RecordBatchLayout.Attributes..Size]);

    private bool HasFlag(short flag) => !IsLegacy && (Attributes & flag) != 0;

    private int Int32(int at) => BinaryPrimitives.ReadInt32BigEndian(_bytes[at..]);

    private long Int64(int at) => BinaryPrimitives.ReadInt64BigEndian(_bytes[at..]);
}
