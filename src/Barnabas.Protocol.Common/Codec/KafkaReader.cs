using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using Barnabas.Kernel;

namespace Barnabas.Protocol;

/// <summary>
/// Reads Kafka's primitives from one frame. Failure is sticky: after the first malformed byte every read returns its
/// default, <see cref="Failed"/> stays true, and nothing throws, so a decoder checks once at its end.
/// <para>
/// No allocation depends on an unchecked number from the wire. A length must not exceed the remaining bytes, a count
/// multiplied by the minimum size of an element must not either, and memory for decoded values is charged against
/// <see cref="AllocationLimit"/> before it is allocated.
/// </para>
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref partial struct KafkaReader
{
    /// <summary>More than any request has in practice. Apache Kafka limits only the size in bytes.</summary>
    public const int MaxArrayCount = 1_000_000;

    /// <summary>Tagged fields of one struct; the same number as in Apache Kafka 4.4.</summary>
    public const int MaxTagCount = 10_000;

    /// <summary>Kafka's strings have 15 bits of length, in the compact form too.</summary>
    public const int MaxStringLength = short.MaxValue;

    /// <summary>
    /// The memory that even the smallest frame may use when decoded. Objects are larger than their encoding (an empty
    /// topic of 3 bytes becomes 80 bytes), which is harmless below this limit.
    /// </summary>
    public const int AllocationFloor = 16 * 1024 * 1024;

    /// <summary>Additional managed memory per byte of the frame.</summary>
    public const int AllocationFactor = 4;

    // The maximum initial capacity of a list: larger ones grow by doubling, so that a wrong count costs no more than
    // this.
    private const int LargestFirstCapacity = 4096;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ReadOnlyMemory<byte> _memory;
    private readonly bool _hasMemory;
    private int _position;
    private long _credit;

    /// <summary>Reads from a span; <c>records</c> fields are copied.</summary>
    public KafkaReader(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        _credit = AllocationFloor + (AllocationFactor * (long)bytes.Length);
    }

    /// <summary>Reads from memory; <c>records</c> fields are slices of it and valid as long as it is.</summary>
    public KafkaReader(ReadOnlyMemory<byte> bytes)
        : this(bytes.Span)
    {
        _memory = bytes;
        _hasMemory = true;
    }

    /// <summary>
    /// The managed memory that decoding may still allocate, by a conservative estimate; by default
    /// <see cref="AllocationFloor"/> + <see cref="AllocationFactor"/> × length. A client that expects very large
    /// responses may raise it.
    /// </summary>
    public long AllocationLimit
    {
        readonly get => _credit;
        init => _credit = value;
    }

    /// <summary>True once malformed input was found.</summary>
    public bool Failed { get; private set; }

    /// <summary>Bytes read so far; after a failure, the whole length.</summary>
    public readonly int Position => _position;

    public readonly int Remaining => _bytes.Length - _position;

    /// <summary>The number of unknown tagged fields so far.</summary>
    public int UnknownTags { get; private set; }

    /// <summary>Marks the input as malformed.</summary>
    public void Fail()
    {
        Failed = true;
        _position = _bytes.Length;
    }

    public bool ReadBoolean() => ReadInt8() != 0;

    public sbyte ReadInt8()
    {
        if (Remaining < 1)
        {
            Fail();
            return 0;
        }

        return (sbyte)_bytes[_position++];
    }

    public short ReadInt16()
    {
        ReadOnlySpan<byte> source = Take(sizeof(short));
        return source.IsEmpty ? (short)0 : BinaryPrimitives.ReadInt16BigEndian(source);
    }

    public ushort ReadUInt16() => (ushort)ReadInt16();

    public int ReadInt32()
    {
        ReadOnlySpan<byte> source = Take(sizeof(int));
        return source.IsEmpty ? 0 : BinaryPrimitives.ReadInt32BigEndian(source);
    }

    public uint ReadUInt32() => (uint)ReadInt32();

    public long ReadInt64()
    {
        ReadOnlySpan<byte> source = Take(sizeof(long));
        return source.IsEmpty ? 0 : BinaryPrimitives.ReadInt64BigEndian(source);
    }

    public double ReadFloat64() => BitConverter.Int64BitsToDouble(ReadInt64());

    public Uuid ReadUuid()
    {
        ReadOnlySpan<byte> source = Take(Uuid.Size);
        return source.IsEmpty ? default : Uuid.Read(source);
    }

    /// <summary>
    /// An unsigned varint of at most five bytes. Bits above the 32nd are dropped, as in Apache Kafka; the result can
    /// therefore be negative.
    /// </summary>
    public int ReadUnsignedVarint()
    {
        if (!Varint.TryRead(_bytes, ref _position, out uint value))
        {
            Fail();
            return 0;
        }

        return (int)value;
    }

    /// <summary>A zigzag varint: small numbers of either sign are short.</summary>
    public int ReadVarint() => Varint.UnZigZag((uint)ReadUnsignedVarint());

    /// <summary>A zigzag varint of up to ten bytes.</summary>
    public long ReadVarlong()
    {
        if (!Varint.TryRead(_bytes, ref _position, out ulong value))
        {
            Fail();
            return 0;
        }

        return Varint.UnZigZag(value);
    }

    /// <summary>A string that must not be null.</summary>
    public string ReadString(bool compact) => ReadNullableString(compact, nullable: false) ?? "";

    /// <summary>A string; any negative length means null where null is allowed, and fails elsewhere.</summary>
    public string? ReadNullableString(bool compact, bool nullable = true)
    {
        int length = compact ? ReadUnsignedVarint() - 1 : ReadInt16();
        if (Failed || IsNull(length, nullable))
        {
            return null;
        }

        if (length > MaxStringLength || length > Remaining || !Charge(length == 0 ? 0 : 24 + (2L * length)))
        {
            Fail();
            return null;
        }

        // Invalid UTF-8 is replaced by replacement characters, as in Apache Kafka.
        return length == 0 ? "" : Encoding.UTF8.GetString(TakeString(length));
    }

    /// <summary>The bytes of a string, without copying. <paramref name="present"/> is false for null.</summary>
    public ReadOnlySpan<byte> ReadStringBytes(bool compact, bool nullable, out bool present)
    {
        int length = compact ? ReadUnsignedVarint() - 1 : ReadInt16();
        present = !Failed && !IsNull(length, nullable);
        if (!present)
        {
            return default;
        }

        if (length > MaxStringLength || length > Remaining)
        {
            Fail();
            present = false;
            return default;
        }

        ReadOnlySpan<byte> utf8 = TakeString(length);
        present = !Failed;
        return utf8;
    }

    /// <summary>A copy of bytes that must not be null.</summary>
    public byte[] ReadBytes(bool compact) => ReadNullableBytes(compact, nullable: false) ?? [];

    /// <summary>A copy of bytes that may be null.</summary>
    public byte[]? ReadNullableBytes(bool compact, bool nullable = true)
    {
        if (!TryReadLength(compact, nullable, out int length))
        {
            return null;
        }

        if (!Charge(24L + length))
        {
            Fail();
            return null;
        }

        return length == 0 ? [] : Take(length).ToArray();
    }

    /// <summary>Record batches: a slice of the input if the reader was created with memory, otherwise a copy.</summary>
    public ReadOnlyMemory<byte>? ReadRecords(bool compact, bool nullable = true)
    {
        if (!_hasMemory)
        {
            // Not a conditional expression, which would convert null to empty memory.
            byte[]? copy = ReadNullableBytes(compact, nullable);
            if (copy is null)
            {
                return null;
            }

            return copy;
        }

        if (!TryReadLength(compact, nullable, out int length))
        {
            return null;
        }

        ReadOnlyMemory<byte> slice = _memory.Slice(_position, length);
        _position += length;
        return slice;
    }

    /// <summary>
    /// Reads the length of bytes or records, which does not exceed the remaining bytes; false for null and after a
    /// failure. Continue with <see cref="Skip"/> or <see cref="ReadRaw"/>.
    /// </summary>
    public bool TryReadLength(bool compact, bool nullable, out int length)
    {
        length = compact ? ReadUnsignedVarint() - 1 : ReadInt32();
        if (Failed || IsNull(length, nullable))
        {
            length = 0;
            return false;
        }

        if (length > Remaining)
        {
            Fail();
            length = 0;
            return false;
        }

        return true;
    }

    /// <summary>The next bytes, without copying. Fails if there are fewer.</summary>
    public ReadOnlySpan<byte> ReadRaw(int length)
    {
        if (length < 0)
        {
            Fail();
            return default;
        }

        return Take(length);
    }

    public void Skip(int length) => ReadRaw(length);

    /// <summary>Reads the number of tagged fields; 0 after a failure.</summary>
    public int ReadTagCount()
    {
        int count = ReadUnsignedVarint();
        if (count < 0 || count > Math.Min(Remaining, MaxTagCount))
        {
            Fail();
            return 0;
        }

        return count;
    }

    /// <summary>
    /// Reads the tag and size of a tagged field. As in Apache Kafka, tags may be repeated and in any order, and the
    /// size of a known field is not validated.
    /// </summary>
    public int ReadTag(out int size)
    {
        int tag = ReadUnsignedVarint();
        size = ReadUnsignedVarint();
        return Failed ? -1 : tag;
    }

    /// <summary>Skips the value of an unknown tag.</summary>
    public void SkipTag(int size)
    {
        Skip(size);
        if (!Failed)
        {
            UnknownTags++;
        }
    }

    /// <summary>Skips all tagged fields of a struct that defines none.</summary>
    public void SkipTaggedFields()
    {
        for (int left = ReadTagCount(); left > 0 && !Failed; left--)
        {
            ReadTag(out int size);
            SkipTag(size);
        }
    }

    /// <summary>Any negative length means null, as in Apache Kafka; it is an error if null is not allowed.</summary>
    private bool IsNull(int length, bool nullable)
    {
        if (length >= 0)
        {
            return false;
        }

        if (!nullable)
        {
            Fail();
        }

        return true;
    }

    /// <summary>
    /// Bytes that are no UTF-8 become replacement characters of three bytes each. A string that has no room in any
    /// reply or record after that fails where it is read, not where it is written.
    /// </summary>
    private static bool CanBeWritten(ReadOnlySpan<byte> utf8) =>
        3 * utf8.Length <= MaxStringLength
        || Utf8.IsValid(utf8)
        || Encoding.UTF8.GetByteCount(Encoding.UTF8.GetString(utf8)) <= MaxStringLength;

    private ReadOnlySpan<byte> TakeString(int length)
    {
        ReadOnlySpan<byte> utf8 = Take(length);
        if (CanBeWritten(utf8))
        {
            return utf8;
        }

        Fail();
        return default;
    }

    private bool Charge(long bytes)
    {
        _credit -= bytes;
        return _credit >= 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Take(int length)
    {
        if (length > Remaining)
        {
            Fail();
            return default;
        }

        ReadOnlySpan<byte> taken = _bytes.Slice(_position, length);
        _position += length;
        return taken;
    }
}
