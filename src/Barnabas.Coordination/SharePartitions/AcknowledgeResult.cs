using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The result of acknowledgements for one share partition. After an error none of them was applied.</summary>
/// <param name="AwaitsWrite">They must not be confirmed before the next write that begins has succeeded.</param>
public readonly record struct AcknowledgeResult(ErrorCode Error, string? Message, bool AwaitsWrite = false);
