using System.Globalization;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The last of the <see cref="RecoveryEpochs"/> that each replica has accepted. A log without records since then does
/// not show it, so the same epoch in a backup would pass for a new one (I-78). On the metadata mailbox.
/// </summary>
/// <remarks>Stored in each log directory, with one line <c>topic partition epoch</c> for each that has one.</remarks>
internal sealed class AcceptedEpochs
{
    private readonly MirroredFile _file;
    private readonly Dictionary<TopicPartition, LeaderEpoch> _epochs = [];
    private bool _hasChanged;

    public AcceptedEpochs(LogDirectories directories)
    {
        _file = new MirroredFile(directories, ".barnabas-recovery-epochs");
        foreach (string line in _file.Read())
        {
            if (line.Split(' ') is [var topic, var partition, var text]
                && int.TryParse(partition, CultureInfo.InvariantCulture, out int number)
                && int.TryParse(text, CultureInfo.InvariantCulture, out int epoch))
            {
                TopicPartition id = new(topic, number);
                _epochs[id] = Latest(id, new LeaderEpoch(epoch));
            }
        }

        // A directory may be new.
        _hasChanged = _epochs.Count > 0;
    }

    /// <summary>The later of the accepted epoch and the last one of the log.</summary>
    public LeaderEpoch Latest(TopicPartition id, LeaderEpoch ofLog) =>
        _epochs.TryGetValue(id, out LeaderEpoch accepted) && accepted > ofLog ? accepted : ofLog;

    /// <summary>The replica acts on a state with this leader epoch.</summary>
    public void Set(TopicPartition id, LeaderEpoch current)
    {
        if (RecoveryEpochs.UpTo(current) is not { } epoch)
        {
            _hasChanged |= _epochs.Remove(id);
        }
        else if (_epochs.GetValueOrDefault(id) != epoch)
        {
            (_epochs[id], _hasChanged) = (epoch, true);
        }
    }

    /// <summary>Blocks.</summary>
    public void Save() => Updated().Save();

    /// <summary>True once everything is stored; until then it has to be called again.</summary>
    public bool SaveInBackground(IScheduler scheduler) => Updated().SaveInBackground(scheduler);

    private MirroredFile Updated()
    {
        if (_hasChanged)
        {
            _file.Set(_epochs.Select(static entry => $"{entry.Key.Topic} {entry.Key.Partition} {entry.Value.Value}"));
            _hasChanged = false;
        }

        return _file;
    }
}
