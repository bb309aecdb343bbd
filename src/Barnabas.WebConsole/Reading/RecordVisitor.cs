using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>Takes a record whose memory is valid only during the call. Returns false to stop after it.</summary>
internal delegate bool RecordVisitor(in RecordBatch batch, in Record record);
