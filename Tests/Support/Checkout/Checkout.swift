import Foundation

/// The folder of `Package.swift`.
public let checkout = URL(fileURLWithPath: #filePath + "/../../../..").standardized
