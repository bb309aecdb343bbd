namespace Barnabas.Protocol;

/// <summary>A partition in a response of the share coordinator.</summary>
public interface IShareStatePartitionResult : IShareStatePartition
{
    short ErrorCode { get; set; }

    string? ErrorMessage { get; set; }
}
