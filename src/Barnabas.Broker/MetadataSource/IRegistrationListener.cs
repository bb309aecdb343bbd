using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// What happens to the registration of this node's broker. Called on the mailbox of the metadata source, after the
/// metadata that were committed until then have been applied. Calls may be repeated.
/// </summary>
internal interface IRegistrationListener
{
    /// <summary>The current broker epoch; -1 if the broker has to register again.</summary>
    void OnEpoch(long epoch);

    void OnUnfenced();

    /// <summary>The leaderships of this broker count as current until then.</summary>
    void OnConfirmed(MonotonicTime until);

    /// <summary>The controller has consented to the shutdown, or cannot be expected to.</summary>
    void OnMayStop();
}
