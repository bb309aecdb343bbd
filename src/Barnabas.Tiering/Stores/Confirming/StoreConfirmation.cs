using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// Tells the store of a cluster from an empty mount point, or from another bucket or prefix. The store must have most
/// of the latest remote segments. While there are none, it must have the markers of most brokers. An operator can
/// overrule both. Calls block, and throw <see cref="StoreException"/>; from one thread at a time.
/// </summary>
public sealed class StoreConfirmation(ISegmentStore store, StoreSettings settings, BrokerId self)
{
    private const int SampleSize = 5;

    /// <summary>The brokers at the last confirmation. While they are the same, only the own marker is read.</summary>
    private BrokerId[] _confirmedAmong = [];
    private Uuid _marked;

    /// <summary>The objects that the last check could not read, with the errors; null if there were none.</summary>
    public string? Unreadable { get; private set; }

    /// <summary>The latest uploads. Those that a restore has inherited prove no key prefix. Pure.</summary>
    public static StoredSegment[] Sample(IEnumerable<RemoteSegments> logs) =>
    [
        .. logs.OrderByDescending(static log => (log.Latest.FirstOrDefault()?.EventTimestamp, log.Partition))
            .Take(SampleSize)
            .SelectMany(static log => log.Latest.Take(SampleSize).Select(segment => (Log: log, Segment: segment)))
            .OrderByDescending(static entry => (entry.Segment.EventTimestamp, entry.Segment.Id))
            .Select(static entry => entry.Log.Locate(entry.Segment))
            .Where(static segment => !InheritedSegments.Contains(segment))
            .Take(SampleSize),
    ];

    /// <param name="cluster">The id of its metadata topic.</param>
    /// <param name="sample">From <see cref="Sample"/>.</param>
    /// <returns>The problem is null if the store is confirmed.</returns>
    public (StoreStatus Status, string? Problem) Check(Uuid cluster, StoredSegment[] sample, StoreUser[] brokers)
    {
        string folder = $"{settings.Text("key.prefix")}clusters/{cluster}/";
        BrokerId[] ids = [.. brokers.Select(static broker => broker.Id)];
        string? missing = FindMissing(sample);
        if (sample.Length == 0 && _marked != Uuid.Zero && !HasMarker(folder, brokers.Single(IsSelf)))
        {
            // The store was exchanged or emptied.
            (_confirmedAmong, _marked) = ([], Uuid.Zero);
        }

        if (sample.Length == 0 || missing is not null)
        {
            Mark(folder, brokers);
            if ((missing is not null || !ids.SequenceEqual(_confirmedAmong))
                && FindDoubt(folder, missing, brokers) is var (status, problem)
                && !Finds(() => store.Objects.SizeOf(folder + "confirmed") >= 0))
            {
                (_confirmedAmong, _marked) = ([], Uuid.Zero);
                return (status, $"{store.Objects.Location} {problem}. Check its mount, bucket and key prefix, "
                    + "and the permission to read it. "
                    + $"If it is the right store, create the empty object {folder}confirmed in it.");
            }
        }

        _confirmedAmong = ids;
        return (StoreStatus.Confirmed, null);
    }

    private static bool Finds(Func<bool> read)
    {
        try
        {
            return read();
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Refused)
        {
            // S3 denies access to a missing object unless the user may list the bucket.
            return false;
        }
    }

    private static string KeyOf(string folder, StoreUser broker) => $"{folder}brokers/{broker.Id}";

    // With the incarnation, so that the marker in a store that a broker used earlier does not count.
    private static byte[] MarkerOf(StoreUser broker) => Encoding.UTF8.GetBytes($"{broker.Incarnation}\n");

    /// <summary>Null if the store has at least one segment, and half of those about which it answers.</summary>
    private string? FindMissing(StoredSegment[] sample)
    {
        (StoredSegment? missing, int found, int answered) = (null, 0, sample.Length);
        List<string> unreadable = [];
        for (int i = 0; i < sample.Length && 2 * found < answered; i++)
        {
            switch (Has(sample[i], unreadable))
            {
                case true:
                    found++;
                    break;
                case false:
                    missing ??= sample[i];
                    break;
                default:
                    answered--;
                    break;
            }
        }

        Unreadable = unreadable is [] ? null : string.Join(", ", unreadable);
        return sample.Length == 0 || (found > 0 && 2 * found >= answered) ? null
            : missing is null ? $"cannot read the latest remote segments: {Unreadable}"
            : $"lacks most of the latest remote segments, such as {missing.StartOffset}-{missing.Id} of "
                + $"{missing.Topic}-{missing.Partition.Partition}";
    }

    /// <summary>
    /// Null if the store works, but does not tell. Unreadable objects must not stop the uploads, because only those
    /// remove them from the sample.
    /// </summary>
    private bool? Has(StoredSegment segment, List<string> unreadable)
    {
        try
        {
            return Finds(() => store.SizeOf(segment) >= 0);
        }
        catch (StoreException failure)
        {
            // Throws in an outage.
            store.Objects.Probe();
            unreadable.Add($"{store.KeysOf(segment).First()} ({failure.Message.TrimEnd('.')})");
        }

        try
        {
            // Its index identifies the store just as well.
            return Finds(() => store.Objects.SizeOf(store.KeysOf(segment).ElementAt(1)) >= 0);
        }
        catch (StoreException)
        {
            store.Objects.Probe();
            return null;
        }
    }

    private (StoreStatus, string)? FindDoubt(string folder, string? missing, StoreUser[] brokers)
    {
        StoreUser[] seen = Array.FindAll(brokers, broker => IsSelf(broker) || HasMarker(folder, broker));
        StoreUser[] unseen = [.. brokers.Except(seen)];
        bool isShared = unseen.Length == 0 || seen.Length > Math.Max(1, unseen.Count(static user => user.IsAlive));
        if (missing is not null)
        {
            return (isShared ? StoreStatus.Incomplete : StoreStatus.Unshared, missing);
        }

        string others = string.Join(", ", unseen.Take(10).Select(static broker => broker.Id));
        return isShared ? null : (StoreStatus.Unshared, $"shows no sign that these brokers use it too: {others}");
    }

    private bool IsSelf(StoreUser broker) => broker.Id == self;

    private bool HasMarker(string folder, StoreUser broker) =>
        Finds(() => store.Objects.ReadAll(KeyOf(folder, broker)).SequenceEqual(MarkerOf(broker)));

    private void Mark(string folder, StoreUser[] brokers)
    {
        StoreUser own = brokers.Single(IsSelf);
        if (brokers.Length > 1 && _marked != own.Incarnation)
        {
            if (!HasMarker(folder, own))
            {
                store.Objects.PutVerified(KeyOf(folder, own), new(MarkerOf(own)));
            }

            _marked = own.Incarnation;
        }
    }
}
