namespace Barnabas.Streams.Tests;

/// <summary>The application of WordCount.java.</summary>
internal static class WordCount
{
    /// <param name="works">False makes it fail.</param>
    public static Topology Of(string input, Func<bool>? works = null)
    {
        StreamsBuilder builder = new();
        KGroupedStream<string, string> words = builder.Stream<string, string>(input).GroupBy((_, word) =>
            works?.Invoke() == false ? throw new InvalidOperationException("broken") : word);
        words.Count("counts").ToStream().To(input + "-counts");
        words.WindowedBy(TimeWindows.OfSizeAndGrace(TimeSpan.FromMinutes(1), TimeSpan.FromDays(1))).Count("minutes")
            .ToStream((window, _) => $"{window.Key}@{window.Window.StartMs}")
            .To(input + "-minutes");
        return builder.Build();
    }
}
