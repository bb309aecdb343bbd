using System.Buffers;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Loads into the page cache what a fetch or share fetch needs, before a reactor reads or sends it: otherwise the
/// kernel could make the reactor wait for the device in the middle of a call, and all its connections with it. Runs on
/// the blocking mailbox for cold reads and returns to the reactor, which leaves the request's items alone meanwhile.
/// </summary>
/// <remarks>States, which only the reactor uses: idle → loading → (cancelled →) idle.</remarks>
internal sealed class ColdRead : WorkItem
{
    /// <summary>Read and discarded in pieces of this size: only the page cache matters.</summary>
    private const int PieceBytes = 64 * 1024;

    private readonly IColdReader _reader;
    private readonly ActionItem _loaded;
    private IMailbox _reactor = null!;
    private Stage _stage;

    public ColdRead(IColdReader reader)
    {
        _reader = reader;
        _loaded = new ActionItem(OnLoaded);
    }

    private enum Stage
    {
        Idle,
        Loading,
        Cancelled,
    }

    public bool IsRunning => _stage != Stage.Idle;

    /// <summary>True if the region is on the device only, as far as the kernel knows.</summary>
    /// <remarks>Small regions were checked by the search for their first batch.</remarks>
    public static bool IsNeeded(FileRegion region) =>
        region.Count > OutputBuffer.CopiedBytesMax && !region.File.File.IsResident(region.Position, region.Count);

    /// <summary>Reads a region into the page cache, and returns its size.</summary>
    public static int Load(FileRegion region, byte[] buffer)
    {
        try
        {
            for (int at = 0; at < region.Count; at += PieceBytes)
            {
                int count = Math.Min(PieceBytes, region.Count - at);
                region.File.File.Read(buffer.AsSpan(0, count), region.Position + at);
            }
        }
        catch (DiskException)
        {
            // Sending fails with the same error and closes the connection; the next read of the log takes it offline.
        }

        return region.Count;
    }

    public void Start(IMailbox coldReads, IMailbox reactor)
    {
        (_stage, _reactor) = (Stage.Loading, reactor);
        coldReads.Post(this);
    }

    /// <summary>True if another thread is using the request's regions. It is cancelled again afterwards.</summary>
    public bool TryDeferCancel()
    {
        if (!IsRunning)
        {
            return false;
        }

        _stage = Stage.Cancelled;
        return true;
    }

    public override void Run()
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(PieceBytes);
        _reader.Warm(buffer);
        ArrayPool<byte>.Shared.Return(buffer);
        _reactor.Post(_loaded);
    }

    private void OnLoaded()
    {
        bool isCancelled = _stage == Stage.Cancelled;
        _stage = Stage.Idle;
        if (isCancelled)
        {
            _reader.Cancel();
        }
        else
        {
            _reader.OnWarm();
        }
    }
}
