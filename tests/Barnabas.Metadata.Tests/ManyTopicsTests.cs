using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

/// <summary>A table of topics with many pages, and what the change of one topic costs there.</summary>
public sealed class ManyTopicsTests
{
    [Fact]
    public void Topics_are_found_while_the_table_grows_and_earlier_images_do_not_change()
    {
        List<MetadataImage> images = [MetadataImage.Empty];
        int[] counts = [0, 1, 9, 500, 501, 5_000, 9_000];
        for (int i = 1; i < counts.Length; i++)
        {
            images.Add(WithTopics(images[^1], counts[i - 1], counts[i]));
        }

        MetadataDelta removal = new(images[^1]);
        removal.Replay(new RemoveTopicRecord { TopicId = IdOf(7) }, 0);
        Assert.False(removal.Apply(0, 0, 0).Topics.TryGet(NameOf(7), out _));
        foreach ((MetadataImage image, int count) in images.Zip(counts))
        {
            Assert.Equal(count, image.Topics.All.Distinct().Count());
            for (int number = 0; number < counts[^1]; number++)
            {
                Assert.Equal(number < count, image.Topics.TryGet(IdOf(number), out TopicImage? byId));
                image.Topics.TryGet(Encoding.UTF8.GetBytes(NameOf(number)), out TopicImage? byName);
                Assert.Same(byId, byName);
            }
        }
    }

    [Fact]
    public void A_new_topic_allocates_about_as_much_beside_many_topics_as_beside_few()
    {
        Assert.InRange(BytesForOneMore(20_000), 1, 2 * BytesForOneMore(500));

        static long BytesForOneMore(int count)
        {
            MetadataImage image = WithTopics(MetadataImage.Empty, 0, count);
            long before = GC.GetAllocatedBytesForCurrentThread();
            WithTopics(image, count, count + 1);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void A_name_that_collides_is_refused_but_does_not_find_the_other_topic()
    {
        ControllerContext context = new();
        context.AddBroker(1);
        context.CreateTopic("a.b_c");

        Assert.Equal((short)ErrorCode.InvalidTopicException, context.CreateTopic("a_b.c").ErrorCode);
        Assert.False(context.Image.Topics.TryGet("a_b.c", out _));
        Assert.Equal((short)ErrorCode.None, context.CreateTopic("a-b.c").ErrorCode);
    }

    /// <summary>Brokers 1 and 129 share a bit in the summary of a topic.</summary>
    [Fact]
    public void A_fenced_broker_leaves_exactly_its_own_partitions_and_leads_them_again()
    {
        ControllerContext context = new();
        long epoch = context.AddBroker(129);
        context.AddBroker(1);
        context.AddBroker(70);
        List<string> names = [.. Enumerable.Range(0, 30).Select(NameOf)];
        names.ForEach(name => context.CreateTopic(name));

        context.Heartbeat(129, epoch, wantFence: true);
        Assert.Contains(names, name => !context.Partition(name).HasLeader);
        Assert.All(names, name =>
            Assert.Equal(context.Partition(name).Replicas[0].Value != 129, context.Partition(name).HasLeader));
        context.Heartbeat(129, epoch);
        Assert.All(names, name => Assert.True(context.Partition(name).HasLeader));
    }

    private static string NameOf(int number) => $"topic.{number}";

    private static Uuid IdOf(int number) => new(number + 100, number * 31L);

    private static MetadataImage WithTopics(MetadataImage image, int from, int to)
    {
        MetadataDelta delta = new(image);
        for (int number = from; number < to; number++)
        {
            delta.Replay(new TopicRecord { Name = NameOf(number), TopicId = IdOf(number) }, 0);
        }

        return delta.Apply(0, 0, 0);
    }
}
