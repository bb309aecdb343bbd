using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The error of a refused request, with a message for the client.</summary>
internal sealed record GroupRefusal(ErrorCode Error, string Message);
