using System.Text;

namespace Barnabas.Cli.Tests;

public sealed class LineSplitterTests
{
    [Theory]
    [InlineData("a\nb\n", "a|b")]
    [InlineData("a\nb", "a|b")]
    [InlineData("a\r\nb\r\n", "a|b")]
    [InlineData("a\rb\r", "a|b")]
    [InlineData("\n\na", "||a")]
    [InlineData("a\r\n\r\nb", "a||b")]
    [InlineData("", "")]
    [InlineData("\uFEFFa\nb", "a|b")]
    [InlineData("\uFEFF", "")]
    [InlineData("\uF8FFa", "\uF8FFa")]
    public async Task Lines_end_as_Java_ends_them_whatever_the_pieces(string input, string lines)
    {
        for (int piece = 1; piece <= 4; piece++)
        {
            LineSplitter splitter = new(new SlowStream(Encoding.UTF8.GetBytes(input), piece), 1024 * 1024);
            List<string> found = [];
            bool more = true;
            while (more)
            {
                more = await splitter.FillAsync(default);
                while (splitter.TryNext(out ReadOnlyMemory<byte> line))
                {
                    found.Add(Encoding.UTF8.GetString(line.Span));
                }
            }

            Assert.Equal(lines, string.Join('|', found));
        }
    }

    [Fact]
    public async Task A_line_may_be_longer_than_the_buffer_but_not_than_the_limit()
    {
        byte[] input = new byte[600_000];
        input.AsSpan().Fill((byte)'x');
        LineSplitter generous = new(new MemoryStream(input), 1024 * 1024);
        while (await generous.FillAsync(default))
        {
        }

        Assert.True(generous.TryNext(out ReadOnlyMemory<byte> line));
        Assert.Equal(input.Length, line.Length);

        LineSplitter strict = new(new MemoryStream(input), 300_000);
        await Assert.ThrowsAsync<CommandFailure>(async () =>
        {
            while (await strict.FillAsync(default))
            {
            }
        });
    }

    [Fact]
    public async Task A_line_above_the_limit_is_refused_with_its_number_before_the_rest_is_read()
    {
        using SlowStream input = new([.. "ab\n12345\r\n"u8, .. new byte[1000]], piece: 2);
        LineSplitter splitter = new(input, 5);
        CommandFailure failure = await Assert.ThrowsAsync<CommandFailure>(async () =>
        {
            while (await splitter.FillAsync(default))
            {
                while (splitter.TryNext(out _))
                {
                }
            }
        });
        Assert.StartsWith("Line 3 is longer than max.request.size (5 bytes).", failure.Message);
        Assert.Equal(16, input.Position);
    }

    private sealed class SlowStream(byte[] bytes, int piece) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(piece, buffer.Length)], cancellationToken);
    }
}
