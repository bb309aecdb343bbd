using Barnabas.Coordination;

namespace Barnabas.Broker;

/// <summary>What a request to the share coordinator says about one share partition.</summary>
internal readonly record struct ShareStateEntry(SharePartitionKey Key, ShareStateUpdate Arguments);
