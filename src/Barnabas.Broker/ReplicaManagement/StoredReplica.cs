using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>A replica whose files were found at the start.</summary>
internal sealed record StoredReplica(LogDirectory Directory, TopicPartition Id, Uuid TopicId, LogConfig Config);
