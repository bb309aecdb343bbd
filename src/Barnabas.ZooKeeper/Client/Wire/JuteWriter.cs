using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Barnabas.ZooKeeper;

/// <summary>Writes jute, the encoding of ZooKeeper: big-endian numbers, and a length before bytes and lists.</summary>
internal sealed class JuteWriter
{
    private readonly ArrayBufferWriter<byte> _buffer = new();

    public ReadOnlySpan<byte> Written => _buffer.WrittenSpan;

    public JuteWriter Int32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_buffer.GetSpan(sizeof(int)), value);
        _buffer.Advance(sizeof(int));
        return this;
    }

    public JuteWriter Int64(long value) => Int32((int)(value >> 32)).Int32((int)value);

    public JuteWriter Bool(bool value) => Raw([value ? (byte)1 : (byte)0]);

    public JuteWriter Bytes(byte[]? value) => Int32(value?.Length ?? -1).Raw(value);

    public JuteWriter Text(string value) => Bytes(Encoding.UTF8.GetBytes(value));

    public JuteWriter Texts(IReadOnlyCollection<string> values) =>
        values.Aggregate(Int32(values.Count), static (writer, value) => writer.Text(value));

    public JuteWriter Acl(IReadOnlyList<ZnodeAcl> acl) => acl.Aggregate(
        Int32(acl.Count),
        static (writer, entry) => writer.Int32((int)entry.Permissions).Text(entry.Scheme).Text(entry.Id));

    public JuteWriter Raw(ReadOnlySpan<byte> bytes)
    {
        _buffer.Write(bytes);
        return this;
    }

    public byte[] ToArray() => Written.ToArray();
}
