using System.Collections.Concurrent;
using Barnabas.Broker;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>
/// Loggers that write lines to a stream, in the order of the calls. A separate thread writes them, so that logging
/// never waits for the reader of the stream: if the queue is full, lines are dropped and counted, and their number is
/// logged when the stream accepts data again. The levels of the loggers can be changed at any time. Thread-safe.
/// </summary>
public sealed class StreamLoggerFactory : ILoggerFactory, IBrokerLoggers
{
    /// <summary>The maximum size of queued lines in bytes: about ten thousand lines.</summary>
    internal const int WaitingBytesMax = 1024 * 1024;

    /// <summary>How long the end of the process waits until the last lines are written.</summary>
    internal static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private const string LibraryPrefix = "Microsoft.";

    private readonly Stream _output;
    private readonly TimeProvider _time;
    private readonly LogLines _lines;
    private readonly ConcurrentDictionary<string, StreamLogger> _loggers = new(StringComparer.Ordinal);
    private readonly object _gate = new();
    private readonly Queue<byte[]> _waiting = new();
    private readonly Thread _writer;
    private int _waitingBytes;
    private long _dropped;
    private bool _isWriting;
    private bool _isEnding;

    // Of all loggers without a level of their own.
    private volatile LogLevel _least;

    public StreamLoggerFactory(Stream output, LogFormat format, LogLevel least, TimeProvider time)
    {
        _output = output;
        _time = time;
        _lines = new LogLines(format);
        _least = least;
        _writer = new Thread(WriteAll) { Name = "log", IsBackground = true };
        _writer.Start();
    }

    /// <summary>The loggers of the libraries that the node uses are left out: their lines are of no use here.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Levels =>
    [
        .. _loggers.Values
            .Where(static logger => !logger.Category.StartsWith(LibraryPrefix, StringComparison.Ordinal))
            .Select(static logger => KeyValuePair.Create(logger.Category, LogLines.Name(logger.Least)))
            .Append(KeyValuePair.Create(IBrokerLoggers.Root, LogLines.Name(_least)))
            .OrderBy(static logger => logger.Key, StringComparer.Ordinal),
    ];

    public ILogger CreateLogger(string categoryName) =>
        _loggers.GetOrAdd(categoryName, static (name, owner) => new StreamLogger(owner, name), this);

    public void SetLevel(string logger, string? level)
    {
        LogLevel? least = level is null ? null : (LogLevel)IBrokerLoggers.LevelNames.ToList().IndexOf(level);
        if (logger == IBrokerLoggers.Root)
        {
            _least = least ?? throw new ArgumentNullException(nameof(level));
        }
        else
        {
            _loggers[logger].Own = least;
        }
    }

    /// <summary>Not supported: there is only one destination.</summary>
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    /// <summary>
    /// Waits until everything logged so far is written; false if it takes longer than <paramref name="patience"/>.
    /// </summary>
    public bool Flush(TimeSpan patience)
    {
        long began = _time.GetTimestamp();
        lock (_gate)
        {
            while (_waiting.Count > 0 || _isWriting)
            {
                TimeSpan left = patience - _time.GetElapsedTime(began);
                if (left <= TimeSpan.Zero || !Monitor.Wait(_gate, left))
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>Writes the remaining lines, within <see cref="FlushTimeout"/>.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        _writer.Join(FlushTimeout);
    }

    /// <summary>What a category does not log even if the others do.</summary>
    private static LogLevel FloorOf(string category) =>
        // It logs a failed start with a stack trace, but also throws the exception, which we log ourselves.
        category.StartsWith("Microsoft.Extensions.Hosting", StringComparison.Ordinal) ? LogLevel.None
        // The web server of the metrics page logs each request: only its warnings matter.
        : category.StartsWith(LibraryPrefix, StringComparison.Ordinal) ? LogLevel.Warning
        : LogLevel.Trace;

    private void Write<TState>(
        LogLevel level,
        string category,
        EventId id,
        TState state,
        string message,
        Exception? exception)
    {
        lock (_gate)
        {
            Add(_lines.Format(_time.GetUtcNow(), level, category, id, state, message, exception));
        }
    }

    private void Add(ReadOnlySpan<byte> line)
    {
        if (_isEnding || _waitingBytes + line.Length > WaitingBytesMax)
        {
            _dropped++;
            return;
        }

        _waiting.Enqueue(line.ToArray());
        _waitingBytes += line.Length;
        Monitor.PulseAll(_gate);
    }

    /// <summary>The loop of the writing thread.</summary>
    private void WriteAll()
    {
        List<byte[]> batch = [];
        while (TryTake(batch))
        {
            try
            {
                foreach (byte[] line in batch)
                {
                    _output.Write(line);
                }

                _output.Flush();
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException)
            {
                // The log cannot be written (a closed pipe, a full disk): the node continues without it.
            }
        }
    }

    private bool TryTake(List<byte[]> batch)
    {
        batch.Clear();
        lock (_gate)
        {
            _isWriting = false;
            Monitor.PulseAll(_gate);
            while (_waiting.Count == 0 && !_isEnding)
            {
                Monitor.Wait(_gate);
            }

            batch.AddRange(_waiting);
            _waiting.Clear();
            _waitingBytes = 0;
            if (_dropped > 0)
            {
                // After the queued lines, because the dropped ones were logged later.
                batch.Add(_lines.FormatDropped(_time.GetUtcNow(), _dropped).ToArray());
                _dropped = 0;
            }

            _isWriting = batch.Count > 0;
            return _isWriting;
        }
    }

    private sealed class StreamLogger(StreamLoggerFactory owner, string category) : ILogger
    {
        private readonly LogLevel _floor = FloorOf(category);

        // -1: none. A nullable value cannot be written at once.
        private volatile int _own = -1;

        public string Category => category;

        public LogLevel? Own
        {
            set => _own = (int?)value ?? -1;
        }

        public LogLevel Least => (LogLevel)Math.Max(_own >= 0 ? _own : (int)owner._least, (int)_floor);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= Least && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                owner.Write(logLevel, category, eventId, state, formatter(state, exception), exception);
            }
        }
    }
}
