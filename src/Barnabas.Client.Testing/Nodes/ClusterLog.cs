using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;

namespace Barnabas.Client.Testing;

/// <summary>Passes the log lines of all nodes to their readers, and keeps the first errors. Thread-safe.</summary>
internal sealed class ClusterLog(bool namesNodes)
{
    private const int ProblemsMax = 1000;

    private readonly long _began = Stopwatch.GetTimestamp();
    private ImmutableList<Reader> _readers = [];
    private ImmutableList<string> _problems = [];

    public IReadOnlyList<string> Problems => _problems;

    public IDisposable Add(Action<string> write)
    {
        Reader reader = new(this, write);
        ImmutableInterlocked.Update(ref _readers, all => all.Add(reader));
        return reader;
    }

    public void Error(int node, string text)
    {
        string problem = namesNodes ? $"node {node}: {text}" : text;
        ImmutableInterlocked.Update(ref _problems, all => all.Count < ProblemsMax ? all.Add(problem) : all);
        Write(node, "ERROR", text);
    }

    public void Write(int node, string level, string text)
    {
        foreach (Reader reader in _readers)
        {
            double seconds = Stopwatch.GetElapsedTime(_began).TotalSeconds;
            // Names come from clients; a line break in one must not look like a line of the log.
            string indented = text.ReplaceLineEndings("\n    ");
            reader.Write(
                string.Create(CultureInfo.InvariantCulture, $"{seconds,7:F3} node {node} {level,-5} {indented}"));
        }
    }

    private sealed class Reader(ClusterLog log, Action<string> write) : IDisposable
    {
        private readonly Lock _gate = new();
        private bool _isDisposed;

        public void Write(string line)
        {
            lock (_gate)
            {
                try
                {
                    if (!_isDisposed)
                    {
                        write(line);
                    }
                }
                catch (Exception)
                {
                    // The output of xunit throws when its test is over. That must not break the node that logs.
                }
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _isDisposed = true;
            }

            ImmutableInterlocked.Update(ref log._readers, all => all.Remove(this));
        }
    }
}
