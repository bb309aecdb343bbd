using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>A topology does the same whether its stores are in memory or on disk.</summary>
public sealed class StoresOnDiskTests
{
    private const int Cases = 100;

    [Fact]
    public void Random_topologies_do_what_they_do_in_memory()
    {
        RocksDbEngine engine = new(cacheBytes: 1 << 20, writeBufferBytes: 1 << 16);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-disk");
        try
        {
            for (int seed = 1; seed <= Cases; seed++)
            {
                IReadOnlyList<string> script = new ScriptWriter(seed).Write();
                string onDisk = ScriptRunner.Run(script, options => options with
                {
                    StoreEngine = engine,
                    StateDirectory = Path.Combine(folder.FullName, $"{seed}"),
                });
                Assert.Equal(ScriptRunner.Run(script), onDisk);
            }
        }
        finally
        {
            folder.Delete(true);
        }
    }

    [Fact]
    public void A_block_that_cannot_be_read_does_not_look_like_the_end_of_the_store()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-damage");
        try
        {
            RocksDbEngine engine = new(cacheBytes: 1 << 20, writeBufferBytes: 1 << 16);
            Random random = new(1);
            using (IStoredTables tables = engine.Open(folder.FullName))
            {
                tables.Write([.. Enumerable.Range(0, 100).Select(row =>
                {
                    byte[] value = new byte[10_000];
                    random.NextBytes(value);
                    return new StoredChange(1, [(byte)row], value);
                })]);
            }

            FileInfo file = folder.EnumerateFiles("*.sst").MaxBy(static file => file.Length)!;
            using (FileStream damaged = file.Open(FileMode.Open, FileAccess.Write))
            {
                damaged.Position = file.Length / 2;
                damaged.Write(new byte[100]);
            }

            using IStoredTables opened = engine.Open(folder.FullName);
            Assert.ThrowsAny<Exception>(() => opened.Scan(1, null, null, backward: false).Count());
        }
        finally
        {
            folder.Delete(true);
        }
    }
}
