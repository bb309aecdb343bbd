namespace Barnabas.Client.Tests;

/// <summary>What a commit within a handler means for the records of its partition.</summary>
public sealed class PartitionProgressTests
{
    private readonly PartitionProgress _progress = new(new FinishedAhead(countMax: 100));

    [Fact]
    public void A_committed_record_whose_handler_fails_is_not_finished()
    {
        Add(0, 1);
        _progress.Begin();
        Assert.Equal(1, _progress.Commit(0));
        _progress.End(0, isFinished: false);
        Assert.Equal(0, _progress.FirstUnfinished);
        Assert.Equal(0, _progress.Commit(1));
    }

    /// <summary>Its handler began before a seek back.</summary>
    [Fact]
    public void A_record_that_is_committed_before_it_is_polled_is_handled_nevertheless()
    {
        Add(0, 9);
        Assert.Equal(0, _progress.Commit(20));
        Add(10, 20);
        Assert.Equal(0, _progress.Processed);
    }

    private void Add(long first, long last)
    {
        for (long offset = first; offset <= last; offset++)
        {
            Assert.True(_progress.TryAdd(offset));
        }
    }
}
