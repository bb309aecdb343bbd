namespace Barnabas.Platform.Tests;

public sealed class CacheHintsTests
{
    [Fact]
    public void Only_what_was_appended_within_the_last_second_is_fresh()
    {
        CacheHints hints = default;
        Assert.False(hints.IsFresh(0, nowMs: 5000));

        hints.OnWrite(100, nowMs: 5000);
        hints.OnWrite(200, nowMs: 5900);
        Assert.True(hints.IsFresh(100, nowMs: 5950));
        Assert.False(hints.IsFresh(99, nowMs: 5950));
        Assert.False(hints.IsFresh(100, nowMs: 6000));

        // An append to an idle log says nothing about its older pages.
        hints.OnWrite(300, nowMs: 60_000);
        Assert.True(hints.IsFresh(300, nowMs: 60_001));
        Assert.False(hints.IsFresh(200, nowMs: 60_001));

        hints.OnWrittenBack();
        Assert.False(hints.IsFresh(300, nowMs: 60_001));
    }

    [Fact]
    public void A_file_may_be_loading_if_it_had_content_or_a_page_was_missing()
    {
        CacheHints continued = default;
        continued.OnWrite(4096, nowMs: 1);
        Assert.False(continued.IsNeverLoaded);

        CacheHints created = default;
        created.OnWrite(0, nowMs: 1);
        created.OnWrite(4096, nowMs: 2);
        Assert.True(created.IsNeverLoaded);
        created.OnMiss();
        created.OnWrite(8192, nowMs: 3);
        Assert.False(created.IsNeverLoaded);
    }
}
