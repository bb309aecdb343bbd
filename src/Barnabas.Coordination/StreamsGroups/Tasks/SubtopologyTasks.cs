namespace Barnabas.Coordination;

/// <summary>The tasks of a subtopology, which are numbered from 0.</summary>
/// <param name="IsStateful">True if it has changelogs; only then can its tasks have standbys.</param>
internal readonly record struct SubtopologyTasks(string Id, int Count, bool IsStateful);
