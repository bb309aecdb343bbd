namespace Barnabas.Tiering;

/// <summary>Reads and writes that check the size of an object.</summary>
public static class WholeObjects
{
    /// <summary>The most that is read into one array.</summary>
    public const int BytesMax = 256 << 20;

    public static void PutVerified(this IObjectStore store, string key, ObjectContent content)
    {
        store.Put(key, content);
        long size = store.SizeOf(key);
        if (size != content.Length)
        {
            throw store.Damaged(key, $"has {size} bytes after an upload of {content.Length}");
        }
    }

    public static void ReadExactly(this IObjectStore store, string key, long position, Span<byte> destination)
    {
        if (!destination.IsEmpty && store.Read(key, position, destination) != destination.Length)
        {
            throw store.Damaged(key, $"ends before byte {position + destination.Length}");
        }
    }

    public static byte[] ReadAll(this IObjectStore store, string key)
    {
        long size = store.SizeOf(key);
        byte[] bytes = size <= BytesMax ? new byte[size] : throw store.Damaged(key, $"is too large: {size} bytes");
        store.ReadExactly(key, 0, bytes);
        return bytes;
    }

    internal static StoreException Damaged(this IObjectStore store, string key, string problem) =>
        new(StoreError.Damaged, $"{store.Location}/{key} {problem}.");
}
