namespace Barnabas.Protocol;

/// <summary>A partition in a request or response of the share coordinator.</summary>
public interface IShareStatePartition
{
    int Partition { get; set; }
}
