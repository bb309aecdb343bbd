namespace Barnabas.ZooKeeper;

/// <summary>A watched znode has changed, possibly several times.</summary>
public readonly record struct WatchEvent(WatchEventType Type, string Path);
