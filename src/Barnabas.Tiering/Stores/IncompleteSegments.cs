using System.Text;

namespace Barnabas.Tiering;

/// <summary>
/// Objects that mark the remote segments which a leader has uploaded although it knew that their last records were
/// lost. The log forgets such a gap with its local segments. Calls block, and throw <see cref="StoreException"/>.
/// </summary>
public sealed class IncompleteSegments(IObjectStore store, StoreSettings settings)
{
    private readonly string _root = $"{settings.Text("key.prefix")}clusters/incomplete/";

    /// <summary>Before its upload.</summary>
    /// <param name="partition">For operators.</param>
    public void Mark(RemoteSegment segment, string partition) =>
        store.PutVerified($"{_root}{segment.Id}", new(Encoding.UTF8.GetBytes($"{partition}\n")));

    /// <summary>Lists the markers once, and returns a test for segments.</summary>
    internal Predicate<RemoteSegment> Read()
    {
        HashSet<string> keys = [.. store.List(_root)];
        return segment => keys.Count > 0 && keys.Contains($"{_root}{segment.Id}");
    }
}
