using Barnabas.Broker;

namespace Barnabas.Simulation.Tests;

/// <summary>I-62: whatever is done to its directories, a single node has its topics or refuses to start.</summary>
public sealed class MetadataLocationTests
{
    private const string First = SimulatedBroker.FirstDirectory;
    private const string Second = "/more-1";

    private readonly OperatedNodes _nodes = new(1, voters: 1, directories: 2);
    private readonly SimulatedBroker _node;

    public MetadataLocationTests()
    {
        _node = _nodes[1];
        _nodes.Run(1);
        _nodes.Create("orders", [1], partitions: 2);
        Assert.True(_node.Close(OperatedNodes.Patience));
    }

    private SimulatedDisk Disk => _node.Node.Disk;

    [Theory]
    [InlineData(Second, First)]
    [InlineData("/new", First, Second)]
    public void Another_first_directory_is_refused_and_the_advice_works(params string[] directories)
    {
        _node.Directories = directories;
        AssertRefused($"Set metadata.log.dir={First}");

        _node.Quorum += $"\nmetadata.log.dir={First}";
        AssertWhole();
    }

    [Fact]
    public void A_new_first_directory_is_not_formatted()
    {
        _node.Directories = ["/new", First, Second];

        StorageFormatException refusal = Assert.Throws<StorageFormatException>(() => _node.Format(null));

        Assert.Contains($"Set metadata.log.dir={First}", refusal.Message, StringComparison.Ordinal);
        Assert.False(Disk.DirectoryExists("/new"));
    }

    [Fact]
    public void A_new_metadata_directory_is_refused_until_the_log_is_moved_there()
    {
        _node.Quorum += $"\nmetadata.log.dir={Second}";
        AssertRefused($"The metadata log is in {First}");

        Disk.Rename(OperatedNodes.MetadataFolder, $"{Second}/__cluster_metadata-0");
        AssertWhole();
    }

    [Fact]
    public void Two_metadata_logs_are_refused()
    {
        Disk.Restore($"{Second}/__cluster_metadata-0", Disk.TakeSnapshot(OperatedNodes.MetadataFolder));
        AssertRefused("two metadata logs");

        Disk.DeleteDirectory($"{Second}/__cluster_metadata-0");
        AssertWhole();
    }

    [Fact]
    public void A_metadata_directory_that_is_not_mounted_is_refused_also_after_formatting()
    {
        SimulatedSnapshot? volume = Disk.TakeSnapshot(First);
        Disk.Restore(First, null);
        AssertRefused("mount it");

        _node.Format(null);
        AssertRefused("there is no other voter");

        Disk.Restore(First, volume);
        AssertWhole();
    }

    // Also without the files that earlier releases and Apache Kafka do not write.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_metadata_directory_that_is_left_out_is_refused(bool hasRecord)
    {
        if (!hasRecord)
        {
            Disk.DeleteFile($"{Second}/barnabas-applied-metadata");
        }

        _node.Directories = [Second];
        AssertRefused("there is no other voter");

        _node.Directories = [First, Second];
        AssertWhole();
    }

    [Fact]
    public void A_metadata_directory_that_was_rolled_back_is_refused()
    {
        SimulatedSnapshot? before = Disk.TakeSnapshot(First);
        _nodes.Run(1);
        _nodes.Create("later", [1], partitions: 2);
        _nodes.Kill(1);
        Disk.Restore(First, before);

        AssertRefused("which this node has applied");
        Assert.DoesNotContain(Disk.List(Second), static name => name.EndsWith("-stray", StringComparison.Ordinal));
    }

    /// <summary>Twice, because the first start must not remove the evidence.</summary>
    private void AssertRefused(string reason)
    {
        Assert.Contains(reason, _nodes.Refusal(1), StringComparison.Ordinal);
        Assert.Contains(reason, _nodes.Refusal(1), StringComparison.Ordinal);
    }

    private void AssertWhole()
    {
        _nodes.Run(1);
        Assert.True(_nodes.Knows(1, "orders"));
        Assert.Equal(["orders-0", "orders-1"], _nodes.Folders(1, "orders"));
    }
}
