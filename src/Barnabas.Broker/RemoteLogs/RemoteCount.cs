namespace Barnabas.Broker;

/// <summary>Counted for each topic. With "PerSec" these are the names of Apache Kafka's meters.</summary>
public enum RemoteCount
{
    RemoteCopyBytes,
    RemoteCopyRequests,
    RemoteCopyErrors,
    RemoteFetchBytes,
    RemoteFetchRequests,
    RemoteFetchErrors,
    RemoteDeleteRequests,
    RemoteDeleteErrors,
    BuildRemoteLogAuxStateRequests,
    BuildRemoteLogAuxStateErrors,
}
