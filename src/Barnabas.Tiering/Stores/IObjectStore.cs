namespace Barnabas.Tiering;

/// <summary>
/// The seam for an object store. Keys are relative paths with slashes. Calls block, are thread-safe, and throw
/// <see cref="StoreException"/>. A write that throws may still have taken effect.
/// </summary>
public interface IObjectStore : IDisposable
{
    /// <summary>For messages: a folder, or <c>s3://bucket</c>.</summary>
    string Location { get; }

    /// <summary>Throws if the store cannot be used. Cheap.</summary>
    void Probe();

    /// <summary>Creates or replaces an object, atomically and durably. Damage in transit fails the call.</summary>
    void Put(string key, ObjectContent content);

    /// <summary>Creates an object unless the key exists. Of concurrent callers at most one gets true.</summary>
    bool PutIfAbsent(string key, ObjectContent content);

    /// <summary>Reads from a position. Fewer bytes than requested mean the end of the object.</summary>
    int Read(string key, long position, Span<byte> destination);

    long SizeOf(string key);

    /// <summary>The keys that start with a prefix, in no particular order.</summary>
    IEnumerable<string> List(string prefix);

    /// <summary>Does nothing if the object does not exist.</summary>
    void Delete(string key);
}
