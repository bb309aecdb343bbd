using System.Buffers.Binary;
using System.Text;

namespace Barnabas.ZooKeeper;

/// <summary>Reads jute. Throws <see cref="InvalidDataException"/> if a value does not fit into the packet.</summary>
internal sealed class JuteReader(ReadOnlyMemory<byte> packet)
{
    private ReadOnlyMemory<byte> _rest = packet;

    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Int64() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public bool Bool() => Take(1)[0] != 0;

    public byte[]? Bytes() => Int32() is var length and not -1 ? Take(length).ToArray() : null;

    public string Text() => Int32() is var length and not -1 ? Encoding.UTF8.GetString(Take(length)) : "";

    public List<string> Texts() => List(Text);

    public List<ZnodeAcl> Acl() => List(() => new ZnodeAcl((ZnodePermissions)Int32(), Text(), Text()));

    public ZnodeStat Stat() =>
        new(Int64(), Int64(), Int64(), Int64(), Int32(), Int32(), Int32(), Int64(), Int32(), Int32(), Int64());

    private List<T> List<T>(Func<T> read)
    {
        List<T> items = [];
        for (int count = Int32(); count > 0; count--)
        {
            items.Add(read());
        }

        return items;
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > _rest.Length)
        {
            throw new InvalidDataException($"a value of {count} bytes, where {_rest.Length} are left");
        }

        ReadOnlySpan<byte> taken = _rest.Span[..count];
        _rest = _rest[count..];
        return taken;
    }
}
