using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>A security context of MIT Kerberos. Owns its handles.</summary>
/// <param name="target">The service for an initiator; 0 for an acceptor.</param>
internal sealed unsafe class GssContext(nint credential, nint target) : IKerberosContext
{
    private const uint ContinueNeeded = 1;

    /// <summary>GSS_C_MUTUAL_FLAG, GSS_C_SEQUENCE_FLAG and GSS_C_INTEG_FLAG.</summary>
    private const uint Flags = 2 | 8 | 32;

    private readonly bool _initiates = target != 0;
    private nint _credential = credential;
    private nint _peer = target;
    private nint _context;

    public bool IsEstablished { get; private set; }

    public string PeerName => GssCalls.Display(_peer);

    public byte[] Advance(ReadOnlySpan<byte> token)
    {
        // Without a credential the library would use its defaults.
        ObjectDisposedException.ThrowIf(_credential == 0, this);
        fixed (byte* first = token)
        {
            GssBuffer input = new(first, token.Length);
            GssBuffer output;
            uint minor;
            uint major;
            if (_initiates)
            {
                nint kerberos = GssCalls.KerberosMechanism;
                major = GssNative.Initiate(
                    out minor, _credential, ref _context, _peer, kerberos, Flags, 0, 0, input, 0, out output, 0, 0);
            }
            else
            {
                GssCalls.Release(ref _peer);
                major = GssNative.Accept(
                    out minor, ref _context, _credential, input, 0, ref _peer, 0, out output, 0, 0, 0);
            }

            byte[] next = output.Take();
            GssCalls.Check(major, minor);
            if (!_initiates && (major & ContinueNeeded) == 0)
            {
                TicketEncryption.Check(token);
            }

            IsEstablished = (major & ContinueNeeded) == 0;
            return next;
        }
    }

    public byte[] Wrap(ReadOnlySpan<byte> message)
    {
        fixed (byte* first = message)
        {
            GssBuffer input = new(first, message.Length);
            GssCalls.Check(GssNative.Wrap(out uint minor, _context, 0, 0, input, 0, out GssBuffer output), minor);
            return output.Take();
        }
    }

    public byte[] Unwrap(ReadOnlySpan<byte> token)
    {
        fixed (byte* first = token)
        {
            GssBuffer input = new(first, token.Length);
            GssCalls.Check(GssNative.Unwrap(out uint minor, _context, input, out GssBuffer output, 0, 0), minor);
            return output.Take();
        }
    }

    public void Dispose()
    {
        if (_context != 0)
        {
            _ = GssNative.DeleteContext(out _, ref _context, 0);
        }

        if (_credential != 0)
        {
            _ = GssNative.ReleaseCredential(out _, ref _credential);
        }

        GssCalls.Release(ref _peer);
    }
}
