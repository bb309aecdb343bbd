using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using Barnabas.Metadata;

namespace Barnabas.Micro;

/// <summary>The time and memory of one ACL check. bench/acls/run writes the input.</summary>
internal static class AclMeasurement
{
    /// <param name="aclFile">Lines of name, pattern type, principal, host and permission type, all about Write.</param>
    /// <param name="checkFile">Lines of principal, address and topic.</param>
    public static void Print(string aclFile, string checkFile, double seconds)
    {
        AccessPolicy policy = new(["User:admin"], allowsWithoutAcls: false);
        AclIndex acls = AclIndex.Of(Rows(aclFile).Select(static row => new AccessControlEntry(
            ResourceType.Topic,
            row[0],
            Enum.Parse<PatternType>(row[1], ignoreCase: true),
            row[2],
            row[3],
            AccessOperation.Write,
            Enum.Parse<AclPermissionType>(row[4], ignoreCase: true))));
        (Requester Client, byte[] Topic)[] checks =
        [
            .. Rows(checkFile).Select(row =>
                (policy.Identify(row[0], [], IPAddress.Parse(row[1])), Encoding.UTF8.GetBytes(row[2]))),
        ];

        // The first half is a warm-up. The best pass counts, because other processes only ever add time.
        (TimeSpan best, long bytes, int allowed) = (TimeSpan.MaxValue, 0, 0);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < seconds || best == TimeSpan.MaxValue;)
        {
            (long before, long began) = (GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
            allowed = CheckAll(policy, acls, checks);
            TimeSpan took = Stopwatch.GetElapsedTime(began);
            bytes = GC.GetAllocatedBytesForCurrentThread() - before;
            best = clock.Elapsed.TotalSeconds > seconds / 2 && took < best ? took : best;
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{best.TotalNanoseconds / checks.Length} {(double)bytes / checks.Length} {allowed}"));
    }

    private static int CheckAll(AccessPolicy policy, AclIndex acls, (Requester Client, byte[] Topic)[] checks)
    {
        int allowed = 0;
        foreach ((Requester client, byte[] topic) in checks)
        {
            allowed += policy.Decide(acls, client, Permission.Topic(AccessOperation.Write), topic).IsAllowed ? 1 : 0;
        }

        return allowed;
    }

    private static IEnumerable<string[]> Rows(string file) =>
        File.ReadLines(file).Select(static line => line.Split(' '));
}
