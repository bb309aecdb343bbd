using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Cli;

/// <summary>What the checks of a restore take from the machine.</summary>
internal sealed record RestoreServices(IDisk Disk, IEntropy Entropy, JavaSettings Java, long NowMs);
