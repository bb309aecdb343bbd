using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>How this node logs in to a listener of other nodes.</summary>
/// <param name="Begin">Begins an exchange with a host. Blocks; throws as <see cref="ISaslClient"/> does.</param>
/// <param name="Mailbox">For the steps of the exchange, which block.</param>
/// <param name="Source">Where the credentials are configured, for the log.</param>
internal sealed record PeerCredentials(
    string Mechanism, Func<string, ISaslClient> Begin, IMailbox Mailbox, string Source);
