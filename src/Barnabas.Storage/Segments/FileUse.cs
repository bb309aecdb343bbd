using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Keeps the file of a segment open until it is disposed, which must happen once.</summary>
internal readonly struct FileUse(SharedDiskFile shared) : IDisposable
{
    public IDiskFile File => shared.File;

    public void Dispose() => shared.Release();
}
