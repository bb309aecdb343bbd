using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Writes the file of <see cref="ValidatedPositions"/>. Changed positions are appended, so that idle logs cost nothing.
/// Nothing is synced, because the positions are only valid until the next boot. One caller at a time; blocks.
/// </summary>
internal sealed class ValidatedPositionsFile(IDisk disk, string directory, Uuid session)
{
    /// <summary>The file is rewritten when it has doubled, and has grown by at least this much.</summary>
    private const int GrowthMin = 64 * 1024;

    private readonly string _path = $"{directory}/{ValidatedPositions.Name}";
    private long _length;
    private long _lengthMax;
    private uint _crc;

    /// <summary>False if the file must be replaced: before the first write, and after one that has failed.</summary>
    public bool IsComplete { get; private set; }

    public void RequireReplacement() => IsComplete = false;

    public void Delete()
    {
        IsComplete = false;
        disk.DeleteFile(_path);
    }

    public void Replace(IEnumerable<KeyValuePair<TopicPartition, ValidatedPosition>> positions)
    {
        (IsComplete, _length, _crc) = (false, 0, 0);
        using (IDiskFile file = disk.Open(_path + AtomicFile.TemporarySuffix, FileOpening.CreateOrTruncate))
        {
            Write(file, ValidatedPositions.Format(disk.BootId, session, positions));
        }

        disk.Rename(_path + AtomicFile.TemporarySuffix, _path);
        _lengthMax = _length + Math.Max(_length, GrowthMin);
        IsComplete = true;
    }

    /// <summary>False if nothing was written, because the file must be replaced.</summary>
    public bool TryAppend(IEnumerable<KeyValuePair<TopicPartition, ValidatedPosition>> positions)
    {
        if (!IsComplete || _length > _lengthMax)
        {
            return false;
        }

        IsComplete = false;
        using IDiskFile file = disk.Open(_path, FileOpening.CreateOrKeep);
        if (file.Length != _length)
        {
            return false;
        }

        Write(file, ValidatedPositions.FormatSection("", _crc, positions));
        IsComplete = true;
        return true;
    }

    private void Write(IDiskFile file, IEnumerable<byte[]> pieces)
    {
        foreach (byte[] piece in pieces)
        {
            file.Write(piece, _length);
            _length += piece.Length;
            _crc = Crc32C.Append(_crc, piece);
        }
    }
}
