namespace Barnabas.Tiering;

/// <summary>The states of a remote segment, with Apache Kafka's numbers.</summary>
public enum RemoteSegmentState : sbyte
{
    CopyStarted,
    CopyFinished,
    DeleteStarted,
    DeleteFinished,
}
