using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The attempts of a share partition to write its dead letters, one at a time. Pure.</summary>
internal sealed class DeadLetterAttempts(TimeSpan retryDelay)
{
    private readonly DeadLetterOrder _order = new(retryDelay);
    private MonotonicTime? _sendingSince;
    private DeadLetterDelay? _failure;

    public bool IsSending => _sendingSince is not null;

    /// <summary>Returns the letters to send.</summary>
    public List<DeadLetterRange> Begin(List<DeadLetterRange> due, MonotonicTime now)
    {
        _sendingSince = now;
        return _order.Select(due, now);
    }

    /// <summary>Archives what was written. False if the next attempt should wait.</summary>
    /// <param name="core">Null if the share partition is closed.</param>
    public bool End(DeadLetterResult result, SharePartition? core, MonotonicTime now)
    {
        _sendingSince = null;
        core?.Archive(result.Done);
        if (result.Done.Count > 0)
        {
            _order.OnWritten();
        }

        bool failureRemains = result.Delay is null && core is not null && _order.HasRefused(core.ListDeadLetters());
        if (!failureRemains)
        {
            _failure = result.Delay;
        }

        return result.Refused is { } refused ? _order.OnRefused(refused, now) : result.Done.Count > 0;
    }

    /// <summary>Null unless letters wait because an attempt has failed.</summary>
    public DeadLetterDelay? DelayOf(SharePartition core) => _failure is null ? null : _failure with
    {
        Records = DeadLetterWriter.Count(core.ListDeadLetters()),
        StopsDelivery = core.IsBlockedByDeadLetters,
    };

    /// <summary>Why the dead letters of the core are not written yet.</summary>
    public NodeReason ReasonOf(SharePartition core, ShareDeliveryConfig config, MonotonicTime now)
    {
        long ageMs = _sendingSince is { } since ? (long)(now - since).TotalMilliseconds : 0;
        return new(
            core.IsBlockedByDeadLetters ? GroupReasonCodes.DeadLettersBlocking : GroupReasonCodes.DeadLettersWaiting,
            _failure is null ? "the write has not been acknowledged yet" : "the last write has failed")
        {
            Detail = _failure?.Reason,
            OtherTopic = _failure?.Topic ?? config.DeadLetterTopic,
            Count = DeadLetterWriter.Count(core.ListDeadLetters()),
            AgeMs = _failure is null ? ageMs : -1,
        };
    }
}
