using System.Reflection;

using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

public sealed class FilePermissionsTests
{
    private const string Folder = $"{TestLog.Root}/orders-0";

    [Theory]
    [InlineData(Folder, "write")]
    [InlineData($"{Folder}/00000000000000000001.log", "write")]
    [InlineData($"{Folder}/00000000000000000001.index", "write")]
    [InlineData($"{Folder}/00000000000000000000.log", "read")]
    public void A_missing_permission_is_named_and_concerns_only_its_partition(string path, string access)
    {
        TestLog test = StartWithout(access, path);

        LogOpenResult result = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);

        Assert.StartsWith("Permission denied", result.Message, StringComparison.Ordinal);
        Assert.Contains($"may not {access} {path}.", result.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, test.Open(new TopicPartition("other", 0)).Append(TestLog.Batch()).Error);
    }

    [Fact]
    public void An_old_segment_may_be_read_only() =>
        Assert.Equal(2, StartWithout("write", $"{Folder}/00000000000000000000.log").Open().LogEndOffset.Value);

    [Fact]
    public void A_log_directory_that_may_not_be_written_is_refused() => Assert.Contains(
        $"may not write {TestLog.Root}.",
        Assert.Throws<LogDirectoryException>(static () => StartWithout("write", TestLog.Root)).Message,
        StringComparison.Ordinal);

    private static TestLog StartWithout(string access, string path)
    {
        TestLog before = new(config: LogConfig.Default with { SegmentBytes = 100 });
        PartitionLog log = before.Open();
        log.Append(TestLog.Batch());
        log.Append(TestLog.Batch());
        Assert.True(before.Directory.Close(1));
        IDisk disk = DispatchProxy.Create<IDisk, DenyingDisk>();
        ((DenyingDisk)disk).Deny(before.Disk, path, mayRead: access == "write");
        return new TestLog(disk: disk);
    }

    /// <summary>Passes everything on, except the question for one permission.</summary>
#pragma warning disable CA1852 // The proxy derives from it.
    internal class DenyingDisk : DispatchProxy
#pragma warning restore CA1852
    {
        private (IDisk Disk, string Path, bool MayRead) _denied;

        public void Deny(IDisk disk, string path, bool mayRead) => _denied = (disk, path, mayRead);

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == nameof(IDisk.IsPermitted) && args is [string path, FileOpening opening]
                ? path != _denied.Path || (_denied.MayRead && opening == FileOpening.Read)
                : targetMethod.Invoke(_denied.Disk, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}
