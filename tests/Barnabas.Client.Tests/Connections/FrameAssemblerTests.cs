using System.Buffers.Binary;

namespace Barnabas.Client.Tests;

public sealed class FrameAssemblerTests
{
    [Fact]
    public void Frames_are_assembled_from_pieces_of_any_size()
    {
        Random random = new(7);
        for (int round = 0; round < 50; round++)
        {
            List<byte[]> sent = [];
            MemoryStream stream = new();
            for (int i = 0; i < 20; i++)
            {
                int length = random.Next(3) switch
                {
                    0 => random.Next(8),
                    1 => random.Next(5000),
                    _ => random.Next(200_000),
                };
                byte[] body = new byte[length];
                random.NextBytes(body);
                sent.Add(body);
                byte[] prefix = new byte[4];
                BinaryPrimitives.WriteInt32BigEndian(prefix, body.Length);
                stream.Write(prefix);
                stream.Write(body);
            }

            ResponseBuffers buffers = new();
            FrameAssembler frames = new(1024 * 1024, buffers);
            List<byte[]> received = [];
            ReadOnlySpan<byte> rest = stream.ToArray();
            while (rest.Length > 0)
            {
                Memory<byte> space = frames.Space();
                Assert.NotEqual(0, space.Length);
                int count = Math.Min(Math.Min(space.Length, rest.Length), random.Next(1, 70_000));
                rest[..count].CopyTo(space.Span);
                rest = rest[count..];
                frames.Received(count);
                while (frames.TryTake(out ReceivedFrame frame))
                {
                    received.Add(frame.Bytes.ToArray());
                    if (frame.IsLarge)
                    {
                        buffers.Return(frame.Array);
                    }
                }
            }

            Assert.Equal(sent.Count, received.Count);
            Assert.All(sent.Zip(received), static pair => Assert.True(pair.First.AsSpan().SequenceEqual(pair.Second)));
        }
    }

    [Fact]
    public void M38_an_announced_length_alone_takes_no_more_than_the_first_piece()
    {
        FrameAssembler frames = new(int.MaxValue, new ResponseBuffers());
        BinaryPrimitives.WriteInt32BigEndian(frames.Space().Span, 1 << 30);
        frames.Received(4);
        Assert.False(frames.TryTake(out _));
        Assert.True(frames.Space().Length <= FrameAssembler.FirstBytes);
    }

    [Fact]
    public void The_array_of_a_large_frame_is_reused()
    {
        ResponseBuffers buffers = new();
        FrameAssembler frames = new(int.MaxValue, buffers);
        byte[] first = Receive(frames, 3 * FrameAssembler.FirstBytes).Array;
        buffers.Return(first);
        Assert.Same(first, Receive(frames, 2 * FrameAssembler.FirstBytes).Array);
    }

    private static ReceivedFrame Receive(FrameAssembler frames, int length)
    {
        BinaryPrimitives.WriteInt32BigEndian(frames.Space().Span, length);
        frames.Received(sizeof(int));
        ReceivedFrame frame;
        while (!frames.TryTake(out frame))
        {
            frames.Received(Math.Min(frames.Space().Length, 100_000));
        }

        Assert.Equal(length, frame.Length);
        return frame;
    }
}
