namespace Barnabas.ZooKeeper;

/// <summary>The values are those of the protocol.</summary>
public enum WatchEventType
{
    Created = 1,
    Deleted = 2,
    DataChanged = 3,
    ChildrenChanged = 4,
}
