using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>When a share fetch has arrived, and where the log of a partition ended then or later.</summary>
internal readonly record struct FetchArrival(MonotonicTime Time, Offset LogEnd);
