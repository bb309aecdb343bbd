using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The last content of the checkpoint of high watermarks, so that an idle directory does not format and sort a line for
/// each of its logs every few seconds.
/// </summary>
internal sealed class HighWatermarkText
{
    private IReadOnlyList<PartitionLog> _logs = [];
    private Offset[] _offsets = [];
    private byte[]? _text;

    /// <param name="logs">The same list for as long as the same logs are open.</param>
    public byte[] Of(IReadOnlyList<PartitionLog> logs)
    {
        if (!ReferenceEquals(logs, _logs))
        {
            (_logs, _offsets, _text) = (logs, new Offset[logs.Count], null);
        }

        for (int i = 0; i < _offsets.Length; i++)
        {
            if (logs[i].HighWatermark is var offset && offset != _offsets[i])
            {
                (_offsets[i], _text) = (offset, null);
            }
        }

        if (_text is null)
        {
            Dictionary<TopicPartition, Offset> all = new(logs.Count);
            for (int i = 0; i < _offsets.Length; i++)
            {
                all[logs[i].Partition] = _offsets[i];
            }

            _text = OffsetCheckpoint.Format(all, isMarked: true);
        }

        return _text;
    }
}
