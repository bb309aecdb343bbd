using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Memory that the connections of a reactor share, because only one of them runs at a time: the receive buffer, and the
/// pools of requests and output buffers. So idle connections need no buffers. Belongs to its reactor.
/// </summary>
internal sealed class ReactorWorkspace(IReactor reactor, IMailbox longRequests, IMailbox bulkRequests)
{
    /// <summary>
    /// The size of the receive buffer. It holds sixteen requests of 16 KiB and fits into the second-level cache.
    /// </summary>
    public const int SlabBytes = 256 * 1024;

    /// <summary>The maximum number of objects in each pool.</summary>
    private const int PooledMax = 1024;

    /// <summary>
    /// The maximum memory of all pooled output buffers, so that a burst of responses to slow clients does not occupy it
    /// for ever.
    /// </summary>
    private const int PooledOutputBytesMax = 16 << 20;

    private readonly Stack<byte[]> _spareSlabs = new();
    private readonly Stack<Request> _requests = new();
    private readonly Stack<OutputBuffer> _outputs = new();
    private readonly Dictionary<Type, object> _scratch = [];
    private int _pooledOutputBytes;

    public IReactor Reactor { get; } = reactor;

    /// <summary>Handles requests that would block the reactor for too long; shared by all reactors.</summary>
    public IMailbox LongRequests { get; } = longRequests;

    /// <summary>
    /// Handles Produce and Fetch requests that would block the reactor for too long. A single thread, because their
    /// jobs wait on it.
    /// </summary>
    public IMailbox BulkRequests { get; } = bulkRequests;

    /// <summary>
    /// The receive buffer, in which requests are also handled. Its content is valid for the current call only.
    /// </summary>
    public byte[] Slab { get; private set; } = NewSlab();

    public DetachedCaller Detached { get; } = new(reactor);

    /// <summary>Leaves the receive buffer to a suspended connection; the others get a spare one.</summary>
    public byte[] TakeSlab()
    {
        byte[] taken = Slab;
        Slab = _spareSlabs.TryPop(out byte[]? spare) ? spare : NewSlab();
        return taken;
    }

    /// <summary>It does not become a spare, because the connection still uses it and may be suspended again.</summary>
    public void RestoreSlab(byte[] taken)
    {
        _spareSlabs.Push(Slab);
        Slab = taken;
    }

    public Request RentRequest() => _requests.TryPop(out Request? request) ? request : new Request(this);

    public void Return(Request request)
    {
        request.Reset();
        if (_requests.Count < PooledMax)
        {
            _requests.Push(request);
        }
    }

    public OutputBuffer RentOutput()
    {
        if (!_outputs.TryPop(out OutputBuffer? output))
        {
            return new OutputBuffer();
        }

        _pooledOutputBytes -= output.Bytes.Capacity;
        return output;
    }

    public void Return(OutputBuffer output)
    {
        output.Clear();
        int capacity = output.Bytes.Capacity;
        if (_outputs.Count < PooledMax && _pooledOutputBytes + capacity <= PooledOutputBytesMax)
        {
            _pooledOutputBytes += capacity;
            _outputs.Push(output);
        }
    }

    /// <summary>Working memory of a handler on this reactor, created on first use.</summary>
    public T Scratch<T>()
        where T : class, new()
    {
        if (_scratch.TryGetValue(typeof(T), out object? found))
        {
            return (T)found;
        }

        T made = new();
        _scratch.Add(typeof(T), made);
        return made;
    }

    private static byte[] NewSlab() => GC.AllocateUninitializedArray<byte>(SlabBytes, pinned: true);
}
