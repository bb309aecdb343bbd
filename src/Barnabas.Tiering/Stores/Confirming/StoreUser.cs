using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>A registered broker, which should use the same store as the others.</summary>
public readonly record struct StoreUser(BrokerId Id, Uuid Incarnation, bool IsAlive);
