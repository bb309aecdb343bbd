using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

/// <summary>
/// Random operations on a share partition and on a model with one entry for each offset, with writes that fail, with or
/// without being stored, and leaders that start again from what is stored.
/// </summary>
public sealed class SharePartitionModelTests
{
    [Fact]
    public void A_share_partition_behaves_like_its_model()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Exception? failure = Xunit.Record.Exception(new Run(seed).Check);
            Assert.True(failure is null, $"seed {seed}: {failure}");
        }
    }

    private sealed class Entry
    {
        public DeliveryState State { get; set; }

        public short Count { get; set; }

        public string? Member { get; set; }

        public MonotonicTime Expiry { get; set; }

        public DeliveryState? Outcome { get; set; }

        public bool IsWriting { get; set; }

        public bool IsConfirmed { get; set; }

        public (short Count, DeliveryState State) Stored { get; set; }

        public bool IsHeld => State == DeliveryState.Acquired && Outcome is null;

        public bool IsComplete => State is DeliveryState.Acknowledged or DeliveryState.Archived;
    }

    private sealed class Run
    {
        private readonly Random _random;
        private readonly SharePartitionConfig _config;
        private readonly int _attemptsPerDeadLetter;
        private readonly List<(int First, int Last)> _log = [];
        private readonly List<Entry> _entries = [];
        private SharePartition _partition;
        private ShareStateUpdate? _write;
        private int _storedStart;
        private MonotonicTime _now;

        public Run(int seed)
        {
            _random = new Random(seed);
            _attemptsPerDeadLetter = seed % 2 == 0 ? 1 : 30;
            _config = new SharePartitionConfig
            {
                LockDuration = TimeSpan.FromSeconds(30),
                DeliveryCountLimit = _random.Next(2, 8),
                InFlightMax = _random.Next(5, 60),
                HasDeadLetters = _random.Next(2) == 0,
            };
            _partition = new SharePartition(_config, 0, isStored: true, []);
            while (_entries.Count < 150)
            {
                int length = _random.Next(1, 10);
                _log.Add((_entries.Count, _entries.Count + length - 1));
                _entries.AddRange(Enumerable.Range(0, length).Select(static _ => new Entry()));
            }
        }

        private string AnyMember => $"m{_random.Next(3)}";

        public void Check()
        {
            Action[] steps =
            [
                Acquire, Acquire, Acquire, Acknowledge, Acknowledge, Acknowledge, Acknowledge, Write, Write, Write,
                Wait, Archive, () => Rarely(Release), () => Rarely(Compact), () => Rarely(Restart),
            ];
            for (int step = 0; _storedStart < _entries.Count; step++)
            {
                Assert.True(step < 50_000, "The delivery does not end.");
                steps[_random.Next(steps.Length)]();
                Assert.Equal(First(static entry => !entry.IsComplete), _partition.StartOffset);
                Assert.Equal(First(static entry => entry.State == DeliveryState.Available), _partition.NextFetchOffset);
            }
        }

        private int First(Predicate<Entry> which) => _entries.FindIndex(which) is >= 0 and var at ? at : _entries.Count;

        private IEnumerable<Entry> Between(long first, long last) =>
            _entries.Skip((int)first).Take((int)(last - first + 1));

        private void Rarely(Action step)
        {
            if (_random.Next(5) == 0)
            {
                step();
            }
        }

        private void Acquire()
        {
            // Records that wait for the dead-letter topic take no room, unless an earlier one still needs a member.
            int firstOpen = First(static entry => !entry.IsComplete && entry.State != DeliveryState.Archiving);
            long room = _config.InFlightMax - (_partition.EndOffset - firstOpen);
            Assert.Equal(_partition.NextFetchOffset < _partition.EndOffset || room > 0, _partition.CanAcquire);
            if (!_partition.CanAcquire)
            {
                return;
            }

            AcquireTerms terms = new(AnyMember, _random.Next(1, 20), _random.Next(1, 20), _random.Next(2) == 0);
            List<AcquiredRange> acquired = [];
            ShareAcquisition taking = _partition.BeginAcquisition(terms, _now, acquired);
            long from = taking.Next;
            foreach ((int first, int last) in _log)
            {
                if (last >= taking.Next && !taking.IsFull)
                {
                    Between(taking.Next, first - 1).Where(static entry => entry.State == DeliveryState.Available)
                        .ToList().ForEach(static entry => entry.State = DeliveryState.Archived);
                    taking.Offer(first, last);
                }
            }

            taking.End();
            Assert.Equal(acquired.Sum(static range => range.Last - range.First + 1), taking.Count);
            Assert.InRange(taking.Count, 0, terms.RecordsMax + (terms.IsRecordLimit ? 0 : 8));
            Assert.True(!_log.Exists(batch => batch.First <= from && from <= batch.Last) || acquired[0].First == from);
            foreach (AcquiredRange range in acquired)
            {
                foreach (Entry entry in Between(range.First, range.Last))
                {
                    Assert.Equal((DeliveryState.Available, false), (entry.State, entry.IsConfirmed));
                    Assert.Equal(++entry.Count, range.DeliveryCount);
                    Assert.InRange(entry.Count, 1, _config.DeliveryCountLimit);
                    (entry.State, entry.Member) = (DeliveryState.Acquired, terms.Member);
                    entry.Expiry = _now + _config.LockDuration;
                }
            }
        }

        private void Acknowledge()
        {
            int first = Math.Min(_entries.Count - 1, First(static entry => entry.IsHeld) + (_random.Next(3) * 4));
            int last = Math.Min(_entries.Count - 1, first + _random.Next(5));
            string member = (_random.Next(8) == 0 ? null : _entries[first].Member) ?? AnyMember;
            var type = (ShareAcknowledgeType)_random.Next(5);
            List<Entry> entries = [.. Between(Math.Max(first, _partition.StartOffset), last)];
            bool isValid = entries.TrueForAll(entry => entry.IsHeld && entry.Member == member);
            AcknowledgeResult result = _partition.Acknowledge(member, [new(first, last, type)], _now);
            Assert.Equal(isValid, result.Error == ErrorCode.None);
            foreach (Entry entry in isValid ? entries : [])
            {
                entry.Expiry = type == ShareAcknowledgeType.Renew ? _now + _config.LockDuration : entry.Expiry;
                entry.Outcome = type switch
                {
                    ShareAcknowledgeType.Gap => DeliveryState.Archived,
                    ShareAcknowledgeType.Accept => DeliveryState.Acknowledged,
                    ShareAcknowledgeType.Release => AfterRelease(entry),
                    ShareAcknowledgeType.Reject => Undeliverable,
                    _ => null,
                };
                Assert.Equal(entry.Outcome is not null, result.AwaitsWrite);
            }
        }

        private DeliveryState Undeliverable =>
            _config.HasDeadLetters ? DeliveryState.Archiving : DeliveryState.Archived;

        private DeliveryState AfterRelease(Entry entry) =>
            entry.Count < _config.DeliveryCountLimit ? DeliveryState.Available : Undeliverable;

        private void Write()
        {
            if (_write is { } update)
            {
                EndWrite(update);
            }
            else if (_partition.NeedsWrite)
            {
                _write = _partition.BeginWrite(1, 1);
                _entries.ForEach(static entry => entry.IsWriting = entry.Outcome is not null);
                bool[] complete = [.. _entries.Select(static entry =>
                    entry.IsComplete || entry.Outcome is DeliveryState.Acknowledged or DeliveryState.Archived)];
                int start = complete.TakeWhile(static item => item).Count();
                Assert.Equal(
                    (start, complete.Skip(start).Count(static item => item)),
                    (_write.Value.StartOffset, _write.Value.DeliveryCompleteCount));
            }
            else
            {
                // All is stored: the next leader would lose no result and count no fewer deliveries.
                foreach (Entry entry in _entries.Skip(_storedStart))
                {
                    Assert.True(entry.State == DeliveryState.Acquired
                        ? entry.Stored.Count >= entry.Count - 1
                        : entry.Stored.CompareTo((entry.Count, entry.State)) >= 0 || IsStoredComplete(entry));
                }
            }
        }

        private static bool IsStoredComplete(Entry entry) =>
            entry.Stored.State is DeliveryState.Acknowledged or DeliveryState.Archived;

        private void EndWrite(ShareStateUpdate update)
        {
            bool succeeds = _random.Next(6) > 0;
            if (succeeds || _random.Next(2) == 0)
            {
                // As the coordinator combines writes.
                _storedStart = Math.Max(_storedStart, (int)update.StartOffset);
                foreach (ShareStateBatch batch in update.Batches)
                {
                    (short, DeliveryState) next = (batch.DeliveryCount, batch.State);
                    Between(batch.FirstOffset, batch.LastOffset).ToList().ForEach(entry =>
                        entry.Stored = next.CompareTo(entry.Stored) > 0 ? next : entry.Stored);
                }
            }

            _write = null;
            _partition.EndWrite(succeeds);
            foreach (Entry entry in _entries.Where(static entry => entry.IsWriting))
            {
                entry.State = succeeds ? entry.Outcome!.Value : entry.State;
                entry.IsConfirmed = entry.State == DeliveryState.Acknowledged;
                (entry.Outcome, entry.IsWriting) = (null, false);
            }
        }

        private void Wait()
        {
            _now += TimeSpan.FromSeconds(_random.Next(12));
            Assert.Equal(Unlock(entry => entry.Expiry <= _now), _partition.ExpireLocks(_now));
        }

        private void Release()
        {
            string member = AnyMember;
            Unlock(entry => entry.Member == member);
            _partition.Release(member);
        }

        private int Unlock(Predicate<Entry> which)
        {
            List<Entry> unlocked = _entries.FindAll(entry => entry.IsHeld && which(entry));
            unlocked.ForEach(entry => entry.State = AfterRelease(entry));
            return unlocked.Count;
        }

        private void Archive()
        {
            List<DeadLetterRange> due = _partition.ListDeadLetters();
            Assert.Equal(due.Count > 0, _partition.HasDeadLetters);
            List<Entry> archiving = _entries.FindAll(static entry => entry.State == DeliveryState.Archiving);
            Assert.Equal(archiving, due.SelectMany(range => Between(range.First, range.Last)));

            // The topic may be unavailable for long, and a batch may have room for only the first ranges.
            List<DeadLetterRange> done = _random.Next(_attemptsPerDeadLetter) == 0
                ? [.. due.Take(_random.Next(1, 10))]
                : [];
            done.SelectMany(range => Between(range.First, range.Last)).ToList()
                .ForEach(static entry => entry.State = DeliveryState.Archived);
            _partition.Archive(done);
        }

        /// <summary>The last batch stays, as in a log.</summary>
        private void Compact()
        {
            if (_log.Count > 1)
            {
                _log.RemoveAt(_random.Next(_log.Count - 1));
            }
        }

        private void Restart()
        {
            List<ShareStateBatch> stored = [];
            foreach ((int offset, Entry entry) in _entries.Index())
            {
                (entry.Count, entry.State) = offset < _storedStart ? (default, DeliveryState.Archived) : entry.Stored;
                (entry.Outcome, entry.IsWriting) = (null, false);
                if (offset >= _storedStart && entry.Stored != default)
                {
                    stored.Add(new ShareStateBatch(offset, offset, entry.State, entry.Count));
                }
            }

            (_partition, _write) = (new SharePartition(_config, _storedStart, isStored: true, stored), null);
        }
    }
}
