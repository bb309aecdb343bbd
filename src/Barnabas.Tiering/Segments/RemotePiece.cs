using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>The offsets that are read from a remote segment.</summary>
/// <param name="End">Exclusive. Before the segment's end if an unclean election has replaced the rest.</param>
public sealed record RemotePiece(RemoteSegment Segment, Offset From, Offset End);
