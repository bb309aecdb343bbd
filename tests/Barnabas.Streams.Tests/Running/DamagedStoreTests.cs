using Barnabas.Client;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>One bit flips in a file of RocksDB while the application is stopped.</summary>
public sealed class DamagedStoreTests : EmbeddedCluster, IDisposable
{
    private const int Keys = 2000;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("streams-flip");

    // An application that skips failed records must not lose those whose rows are in the damaged block.
    private StreamsOptions OnDisk => Options with
    {
        StoreEngine = new RocksDbEngine(),
        StateDirectory = _folder.FullName,
        Guarantee = ProcessingGuarantee.ExactlyOnce,
        ErrorHandler = static _ => ErrorResponse.Continue,
    };

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.4)]
    public async Task A_store_of_a_task_is_restored(double place)
    {
        for (long round = 1; round <= 2; round++)
        {
            StreamsBuilder builder = new();
            builder.Stream<string, long>("in").GroupByKey().Count().ToStream().To("out");
            await RunAsync(builder, round);
            Flip(place);
        }

        Assert.Contains("task 0_0", await MessageAsync(ClientEventKind.StoreDamaged), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_global_store_is_restored()
    {
        await Topics.CreateAsync(1, "table");
        await Topics.WriteAsync("table", Rows(0));
        for (long round = 1; round <= 2; round++)
        {
            StreamsBuilder builder = new();
            builder.Stream<string, long>("in")
                .Join(builder.GlobalTable<string, long>("table"), static (key, _) => key, static (a, b) => a + b)
                .To("out");
            await RunAsync(builder, round);
            Flip(0.4);
        }

        Assert.Contains("global", await MessageAsync(ClientEventKind.StoreDamaged), StringComparison.Ordinal);
    }

    [Fact]
    public void Any_flipped_bit_is_reported_as_corruption_or_changes_nothing()
    {
        RocksDbEngine engine = new();
        string original = _folder.CreateSubdirectory("original").FullName;
        using (IStoredTables tables = engine.Open(original))
        {
            tables.Write([.. Enumerable.Range(0, 100).Select(static row => new StoredChange(1, [(byte)row], [7]))]);
        }

        long length = new FileInfo(Directory.GetFiles(original, "*.sst").Single()).Length;
        for (long position = length - 1; position >= 0; position -= position > length - 60 ? 3 : 97)
        {
            string copy = _folder.CreateSubdirectory($"{position}").FullName;
            Array.ForEach(
                Directory.GetFiles(original), file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
            Flip(Directory.GetFiles(copy, "*.sst").Single(), position);
            Exception? error = Xunit.Record.Exception(() =>
            {
                using IStoredTables tables = engine.Open(copy);
                Assert.Equal([7], tables.Get(1, [50]));
                Assert.Equal(100, tables.Scan(1, null, null, backward: false).Count(static row => row.Value is [7]));
            });
            Assert.True(error is null or InvalidDataException, $"byte {position} of {length}: {error}");
        }
    }

    private static IEnumerable<(string, long, long)> Rows(long value) =>
        Enumerable.Range(0, Keys).Select(key => ($"key {key}", value, 1L));

    private static void Flip(string file, long position)
    {
        byte[] bytes = File.ReadAllBytes(file);
        bytes[position] ^= 4;
        File.WriteAllBytes(file, bytes);
    }

    private void Flip(double place)
    {
        FileInfo file = _folder.EnumerateFiles("*.sst", SearchOption.AllDirectories).MaxBy(static item => item.Length)!;
        Flip(file.FullName, 10 + (long)(file.Length * place));
    }

    private async Task RunAsync(StreamsBuilder builder, long round)
    {
        await Topics.WriteAsync("in", Rows(round));
        await using StreamsApplication application = new(builder.Build(), OnDisk);
        await Topics.UntilAsync(
            "out", Rows(round).ToDictionary(static row => row.Item1, static row => row.Item2), application.Ended);
    }
}
