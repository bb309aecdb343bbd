using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Barnabas.Configuration;

namespace Barnabas.Cli;

/// <summary>Converts a stream of lines in UTF-16 or UTF-32 to UTF-8. Any other input passes unchanged.</summary>
internal static class Utf8Input
{
    /// <summary>Larger than the capacity of a pipe (64 KiB), to read with few calls.</summary>
    private const int BufferBytes = 256 * 1024;

    /// <summary>Waits for the first bytes, and returns a stream that starts with them.</summary>
    /// <remarks>The stream throws <see cref="DecoderFallbackException"/> if converted input is invalid.</remarks>
    public static async Task<Stream> OpenAsync(Stream input, Messages messages, CancellationToken cancellation)
    {
        PipeReader reader = PipeReader.Create(input, new StreamPipeReaderOptions(bufferSize: BufferBytes));
        ReadResult first = await reader.ReadAsync(cancellation).ConfigureAwait(false);
        while (!first.IsCompleted && first.Buffer is { Length: < 4, FirstSpan: [0 or 0xFE or 0xFF, ..] })
        {
            // This may be a part of a byte order mark.
            reader.AdvanceTo(first.Buffer.Start, first.Buffer.End);
            first = await reader.ReadAsync(cancellation).ConfigureAwait(false);
        }

        Encoding? wide = Detect(first.Buffer.ToArray(), messages);
        reader.AdvanceTo(first.Buffer.Start);
        return wide is null
            ? reader.AsStream()
            : Encoding.CreateTranscodingStream(reader.AsStream(), wide, Encoding.UTF8);
    }

    private static Encoding? Detect(ReadOnlySpan<byte> start, Messages messages)
    {
        Encoding? wide = TextEncodings.DetectWide(start);
        if (wide is null || start.StartsWith(wide.Preamble))
        {
            return wide;
        }

        // Values may be UTF-16 on purpose. If the line ends are too, splitting bytes into lines would garble them.
        string name = TextEncodings.NameOf(wide);
        int lineEnd = start.IndexOfAny((byte)'\n', (byte)'\r');
        bool hasWideLineEnd = lineEnd >= 0 && (lineEnd | 1) < start.Length && start[lineEnd ^ 1] == 0
            && wide.GetBytes("\n")[lineEnd & 1] != 0;
        messages.Warning($"The input looks like {name} without a byte order mark. "
            + (hasWideLineEnd ? "It is converted to UTF-8." : "Its bytes are sent unchanged."));
        return hasWideLineEnd ? wide : null;
    }
}
