namespace Barnabas.Client;

/// <summary>What a host controls and observes of the handlers of a consumer's <c>ForEachAsync</c>.</summary>
internal sealed class HandlerControl
{
    private volatile string? _stuck;
    private volatile Exception? _lookupFailure;
    private volatile Exception? _refusal;
    private volatile HandlerStop? _stop;

    /// <summary>
    /// Null if running handlers are cancelled together with <c>ForEachAsync</c>. Otherwise they may finish: they are
    /// cancelled with the first token, and <c>ForEachAsync</c> stops waiting for them with the second.
    /// </summary>
    public (CancellationToken Cancel, CancellationToken Abandon)? Grace { get; set; }

    /// <summary>Belongs to the latest call of <c>ForEachAsync</c>; null before the first.</summary>
    public HandlerStop? Stop
    {
        get => _stop;
        set => _stop = value;
    }

    /// <summary>Describes a handler that runs for longer than <c>max.poll.interval.ms</c>; null for none.</summary>
    public string? Stuck
    {
        get => _stuck;
        set => _stuck = value;
    }

    /// <summary>Why a share consumer waits with a record that it cannot deserialize yet; null if it does not.</summary>
    public Exception? LookupFailure
    {
        get => _lookupFailure;
        set => _lookupFailure = value;
    }

    /// <summary>Why a share consumer has lately been unable to read a partition; null if it has not.</summary>
    public Exception? Refusal
    {
        get => _refusal;
        set => _refusal = value;
    }
}
