namespace Barnabas.Replication;

public sealed partial class FollowedPartition
{
    [Obsolete("Use Requested.")]
    public FetchPosition Asked => Requested;
}
